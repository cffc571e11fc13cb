/**
 * The fault `lie`. The seed's process stays the real one; a liar with its key stands between it and
 * the network, drops or changes what it sends, and adds messages of its own.
 */
import type { NodeId } from '@hearsay/common/address';
import type { Random } from '@hearsay/common/random';
import type { Signer } from '@hearsay/common/signatures';
import type { Seed } from '@hearsay/seed/seed';
import {
  certificateText,
  decodeRequest,
  type SignedStatement,
  type Statement,
  statementText,
} from '@hearsay/seed/voting-message';
import { deterministicSigner } from '../cluster/deterministic-keys.js';
import type { Interceptor } from '../network/simulated-process.js';
import type { Lie } from '../plans/plan.js';

export const lieDescriptions: Readonly<Record<Lie, string>> = {
  yes: 'votes for every change',
  no: 'votes against every change',
  replays: 'replays votes and certificates',
  withholds: 'withholds votes and certificates',
  'false-lists': 'sends false lists',
};

/** No peer runs at these addresses. */
const phantoms = Array.from({ length: 20 }, (_, n) => `127.9.9.9:${9_001 + n}`);
/** No seed has these keys. Their names must stay, since the logs of stored plans depend on them. */
const outsiders = [1, 2, 3].map((n) => deterministicSigner(0, `stranger ${n}`));
const messagesPerTurn = 4;
const heardMax = 1_000;

export class LyingSeed implements Interceptor {
  private readonly heard: SignedStatement[];
  /** Two liars must not answer each other forever. */
  private readonly answeredRounds = new Set<string>();
  private isSendingLie = false;

  constructor(
    private readonly seed: Seed,
    private readonly signer: Signer,
    private readonly lie: Lie,
    private readonly random: Random,
  ) {
    this.heard = [...(seed.voting?.certificates.all() ?? [])];
  }

  sending(text: string): string | undefined {
    if (this.isSendingLie) return text;
    if (this.lie === 'false-lists')
      return /^[\d.:,]+\n$/.test(text) ? `${phantoms},${text.split(',').at(-1)}` : text;
    if (this.lie === 'no' && text.startsWith('Vote:')) return undefined;
    const isWithheld = this.lie === 'withholds' && /^(Vote|Certificate|Removal Held):/.test(text);
    return isWithheld ? undefined : text;
  }

  received(text: string): void {
    for (const line of text.split('\n')) {
      const message = decodeRequest(line);
      if (message === undefined || message.kind === 'digest') continue;
      if (this.heard.length < heardMax) this.heard.push(message);
      const round = `${message.peer} ${message.round}`;
      if (message.kind !== 'vote' || this.answeredRounds.has(round)) continue;
      this.answeredRounds.add(round);
      if (this.lie === 'yes') this.vote(message);
      if (this.lie === 'no') this.vote({ ...message, step: message.step + 1 });
    }
  }

  /** Tells the lies that answer no message. It is called once a second. */
  takeTurn(nodes: readonly NodeId[], wallMs: number): void {
    for (let count = 0; count < messagesPerTurn; count += 1) {
      if (this.lie === 'yes')
        this.demandChange(this.random.pick([...nodes, phantoms[0] as string]), wallMs);
      if (this.lie === 'replays' && this.heard.length > 0)
        this.replay(this.random.pick(this.heard));
    }
  }

  /** Votes to list or remove a peer, and forges a certificate for that. */
  private demandChange(peer: NodeId, wallMs: number): void {
    const held = this.seed.voting?.certificates.stepOf(peer) ?? 0;
    const step = this.random.pick([held + 1, held + 1, held + 1, held + 2, held + 3, wallMs]);
    const round = Math.floor(wallMs / 1_000);
    const statement: Statement = { peer, peerKind: 'hearsay', step, round };
    const own = this.vote(statement);
    const others = this.random.pick([
      () => [own, own, own],
      () => outsiders.map((outsider) => outsider.sign(statementText(statement))),
      () => this.heard.at(-1)?.signatures ?? [],
    ]);
    this.send(statement, certificateText({ ...statement, signatures: [own, ...others()] }));
  }

  /** Sends an old message again, and completes an old vote with its own. */
  private replay(old: SignedStatement): void {
    const text = statementText(old);
    if (old.signatures.length > 1) return this.send(old, certificateText(old));
    this.send(old, text + old.signatures[0]);
    this.send(
      old,
      certificateText({ ...old, signatures: [...old.signatures, this.signer.sign(text)] }),
    );
  }

  private vote(statement: Statement): string {
    const text = statementText(statement);
    const signature = this.signer.sign(text);
    this.send(statement, text + signature);
    return signature;
  }

  private send({ peer }: Statement, text: string): void {
    this.isSendingLie = true;
    this.seed.voting?.voters.broadcast(peer, text);
    this.isSendingLie = false;
  }
}
