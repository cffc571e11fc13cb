/** Runs a node of the last release or of today's library in a process of its own. */
import { type ChildProcess, fork } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { root } from './harness.js';

export interface Version {
  readonly number: string;
  /** What the process requires. */
  readonly library: string;
}

export class Member {
  private readonly child: ChildProcess;
  private readonly replies = new EventEmitter().setMaxListeners(0);
  private readonly exited: Promise<unknown>;
  private lastId = 0;

  /** @param folder its working folder, which also has its control socket. */
  private constructor(
    readonly version: Version,
    words: readonly string[],
    folder: string,
  ) {
    const { library } = version;
    this.child = fork(join(root, 'test/released/member-program.js'), [library, ...words], {
      cwd: folder,
      env: { ...process.env, HEARSAY_CONTROL_DIR: folder },
      execArgv: [],
      serialization: 'advanced',
      stdio: ['ignore', 'inherit', 'pipe', 'ipc'],
    });
    this.child.on('message', (reply: { id: string }) => this.replies.emit(reply.id, reply));
    const stderr = this.child.stderr?.toArray();
    this.exited = once(this.child, 'exit').then(async () => ({ error: `ended: ${await stderr}` }));
    onTestFinished(() => this.kill());
  }

  static async start(
    version: Version,
    create: 'createPeer' | 'createSeed',
    options: object,
    folder: string,
  ): Promise<Member> {
    const member = new Member(version, [create, JSON.stringify(options)], folder);
    await member.replyTo('started');
    return member;
  }

  /** Calls a method of the node, or one of the `calls` in member-program.js. */
  call<T = unknown>(method: string, ...values: unknown[]): Promise<T> {
    const id = `${++this.lastId}`;
    this.child.send({ id, method, values });
    return this.replyTo(id);
  }

  /** Closes the node, which must not have dropped a frame or banned another node. */
  async stop(): Promise<void> {
    await this.call('close');
    expect(await this.call('complaints')).toEqual([]);
    await this.kill();
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.exited;
  }

  private async replyTo<T>(id: string): Promise<T> {
    const replied = once(this.replies, id).then(([reply]) => reply);
    const { result, error } = await Promise.race([replied, this.exited]);
    if (error !== undefined) throw new Error(`${this.version.number}: ${error}`);
    return result;
  }
}
