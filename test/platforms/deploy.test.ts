/**
 * The files in examples/deploy, and the program of the production guide. Each file is checked by a
 * tool or a schema. Its commands then run in containers.ts, with the archive of `npm pack`.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { newSecret } from '@hearsay/runtime/keys/secrets';
import { version } from '@hearsay/runtime/version';
import { validate } from 'dockerfile-utils';
import { expect, type TestContext, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { type Family, type Host, ipAt, ipv6At, Lan, whyNoHosts } from '../e2e/hosts.js';
import { putArchiveInto } from '../kit/archive.js';
import { root, scratchFolder } from '../kit/folders.js';
import { validateManifest } from '../kit/kubernetes.js';
import { skipFor, whyMissing } from '../kit/missing-tools.js';
import type { Program } from '../kit/programs.js';
import { Markdown } from '../markdown.js';
import { Container, stop } from './containers.js';

interface Replica {
  readonly container: Container;
  readonly peer: Program;
}

interface Named {
  readonly name: string;
}

const exampleOf = (name: string): string => readFileSync(join(root, 'examples', name), 'utf8');
const dockerfile = exampleOf('deploy/Dockerfile');
const compose = exampleOf('deploy/compose.yaml');
const unit = exampleOf('deploy/hearsay.service');
const manifest = exampleOf('deploy/kubernetes.yaml');
const [service, statefulSet] = parseAllDocuments(manifest).map((one) => one.toJS());
const guide = new Markdown('docs/guides/production.md');

const instruction = (name: string) => new RegExp(`^${name} (.+)$`, 'm').exec(dockerfile)?.[1] ?? '';
const setting = (name: string) => new RegExp(`^${name}=(.+)$`, 'm').exec(unit)?.[1] ?? '';
/** The commands in the comment at the top of a file. */
const commandsIn = (text: string) => text.match(/(?<=^# {3})\S.*/gm) ?? [];
const entrypoint: string[] = JSON.parse(instruction('ENTRYPOINT'));
const imageCommand: string[] = [...entrypoint, ...JSON.parse(instruction('CMD'))];

const scratch = scratchFolder();
const image = join(scratch, 'image');
const imageSettings = { image, user: instruction('USER') };
let imageBuilt: Promise<void> | undefined;

/** Carries out COPY and RUN. Like Docker's Node image, it installs into /usr/local. */
async function buildImage(host: Host): Promise<void> {
  for (const folder of [image, join(scratch, 'tmp/.npm')]) mkdirSync(folder, { recursive: true });
  await putArchiveInto(scratch);
  const [source, target] = instruction('COPY').split(' ');
  execFileSync('sh', ['-c', `cp ${source} .${target}`], { cwd: scratch });
  // The container has no way to the registry, so it finds the dependencies in npm's cache.
  const npm = (words: string) =>
    `${execFileSync('sh', ['-c', `npm ${words}`], { cwd: scratch })}`.trim();
  npm(`install --prefix primer --prefer-offline --ignore-scripts --no-audit ./${source}`);
  const env = {
    HOME: '/tmp',
    npm_config_prefix: '/usr/local',
    npm_config_offline: 'true',
    npm_config_registry: npm('config get registry'),
  };
  const builder = new Container(host, { image, user: '0:0', env });
  builder.mount(image, '/usr/local', 'rw');
  builder.mount(join(scratch, 'tmp'), '/tmp', 'rw');
  builder.mount(npm('config get cache'), '/tmp/.npm', 'rw');
  await builder.run(['sh', '-c', instruction('RUN')]);
}

async function lanWithImage(context: TestContext, families?: Family[]): Promise<Lan> {
  skipFor(context, whyNoHosts());
  const lan = await Lan.create(families);
  imageBuilt ??= buildImage(await lan.addHost(2));
  await imageBuilt;
  return lan;
}

/** Waits until a command such as `hearsay members` lists exactly these names with this status. */
async function expectListed(
  list: (flags: string[]) => Promise<string>,
  status: string,
  names: string[],
) {
  const listed = async () => {
    const lines = (await list(['--json', '--status', status])).trim().split('\n');
    return lines.map((line) => JSON.parse(line).name).sort();
  };
  await expect.poll(listed).toEqual(names);
}

/** Fetches the URLs from another machine, and returns a line with the status of each. */
async function statusesOf(lan: Lan, urls: string[]): Promise<string> {
  const script = 'for (const url of process.argv.slice(1)) console.log((await fetch(url)).status)';
  const prober = lan.hub.start([process.execPath, '--input-type=module', '-e', script, ...urls]);
  await prober.ended;
  return prober.stdout;
}

async function expectQuietEnd(peer: Program): Promise<void> {
  expect([await stop(peer), peer.stderr]).toEqual([0, '']);
}

test("the Dockerfile passes a linter, and its command is the guide's with an open HTTP port", () => {
  expect(validate(dockerfile)).toEqual([]);
  expect(guide.blocks[0]?.lines).toEqual([imageCommand.join(' ').replace('[::]:7100', '7100')]);
});

test('Docker Compose accepts the compose file', (context) => {
  skipFor(context, whyMissing('docker-compose'));
  const cwd = join(root, 'examples/deploy');
  const check = spawnSync('docker-compose', ['config', '--quiet'], { cwd, encoding: 'utf8' });
  expect(check).toMatchObject({ status: 0, stderr: '' });
});

test('the Kubernetes manifest matches the schemas of its objects', async () => {
  await validateManifest(service);
  await validateManifest(statefulSet);
  expect(service.spec).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true });
  for (const selector of [service.spec.selector, statefulSet.spec.selector.matchLabels])
    expect(selector).toEqual(statefulSet.spec.template.metadata.labels);
});

test('the replicas of the compose file become healthy, and leave on SIGTERM', async (context) => {
  const lan = await lanWithImage(context);
  const { services, secrets } = parse(compose);
  const [name = ''] = Object.keys(services);
  const { deploy, tmpfs, healthcheck, secrets: secretNames } = services[name];
  const commands = commandsIn(compose);
  const prepare = commands.filter((line) => !line.startsWith('docker ')).join('\n');
  execFileSync('sh', ['-ec', `PATH="${image}/bin:$PATH"\n${prepare}`], { cwd: lan.folder });
  const numbers = Array.from({ length: deploy.replicas }, (_, index) => 11 + index);
  const replicas: Replica[] = [];
  for (const [index, number] of numbers.entries()) {
    const container = new Container(await lan.addHost(number), imageSettings);
    for (const path of tmpfs) container.addVolume(path);
    for (const secret of secretNames)
      container.mount(join(lan.folder, secrets[secret].file), `/run/secrets/${secret}`);
    // Docker's name server knows a container from its start.
    lan.point(name, ...numbers.slice(0, index + 1));
    replicas.push({ container, peer: container.start(imageCommand) });
  }
  const [first, last] = [replicas[0], replicas.at(-1)] as [Replica, Replica];
  const members = commands.at(-1)?.replace(`docker compose exec ${name} `, '').split(' ') ?? [];
  const list = (flags: string[]) => first.container.run([...members, ...flags]);
  const addresses = numbers.map((number) => `${ipAt(number)}:7000`);
  await expectListed(list, 'alive', addresses);
  const checkHealth = () => last.container.run(healthcheck.test.slice(1));
  await expect.poll(checkHealth).toBe('');
  await expect.poll(() => statusesOf(lan, [`http://${ipAt(11)}:7100/readyz`])).toBe('200\n');
  await expectQuietEnd(last.peer);
  await expectListed(list, 'left', addresses.slice(-1));
  await expect(checkHealth()).rejects.toThrow('has exited with 1');
});

test('the pods of the manifest answer their probes over IPv6, and keep their names in a rolling update', async (context) => {
  const lan = await lanWithImage(context, [6]);
  const { replicas, template } = statefulSet.spec;
  const { containers, volumes, securityContext } = template.spec;
  const [{ args, env, ports, volumeMounts, readinessProbe, livenessProbe }] = containers;
  const secretFolder = join(lan.folder, 'secret');
  const secretFile = join(secretFolder, /--from-file=(\w+)/.exec(manifest)?.[1] ?? '');
  mkdirSync(secretFolder);
  writeFileSync(secretFile, newSecret());
  chownSync(secretFile, 0, securityContext.fsGroup);
  const pods = new Map<string, Replica & { number: number }>();

  async function startPod(name: string, number: number): Promise<void> {
    const container = new Container(await lan.addHost(number), imageSettings);
    for (const { name, mountPath } of volumeMounts) {
      const { secret } = volumes.find((volume: Named) => volume.name === name);
      if (secret === undefined) container.addVolume(mountPath);
      else {
        chmodSync(secretFile, secret.defaultMode);
        container.mount(secretFolder, mountPath);
      }
    }
    expect(env).toMatchObject([{ valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }]);
    const words = args.map((word: string) => word.replace(`$(${env[0].name})`, name));
    pods.set(name, { container, number, peer: container.start([...entrypoint, ...words]) });
    lan.point(service.metadata.name, ...[...pods.values()].map((pod) => pod.number));
    // Like the kubelet, the test probes the pod from outside.
    const urls = [readinessProbe, livenessProbe].map(({ httpGet: { port, path } }) => {
      const { containerPort } = ports.find((one: Named) => one.name === port);
      return `http://[${ipv6At(number)}]:${containerPort}${path}`;
    });
    await expect.poll(() => statusesOf(lan, urls)).toBe('200\n200\n');
  }

  const names = Array.from(
    { length: replicas },
    (_, index) => `${statefulSet.metadata.name}-${index}`,
  );
  const podOf = (name: string) => pods.get(name) as Replica;
  const list = (flags: string[]) => podOf('web-0').container.run(['hearsay', 'members', ...flags]);
  for (const [index, name] of names.entries()) await startPod(name, 11 + index);
  await expectListed(list, 'alive', names);
  for (const [index, name] of names.toReversed().entries()) {
    await expectQuietEnd(podOf(name).peer);
    await startPod(name, 21 + index);
  }
  await expectListed(list, 'alive', names);
});

test('systemd accepts the unit, and its command runs as a user without an account', async (context) => {
  skipFor(context, whyMissing('systemd-analyze'));
  const lan = await lanWithImage(context, [6, 4]);
  expect(commandsIn(unit)[0]).toBe(
    `npm install --global --prefix /usr/local hearsay-${version}.tgz`,
  );
  const credentials = '/run/credentials/hearsay.service';
  const user = '61234:61234';
  const secretFile = join(lan.folder, 'secret');
  writeFileSync(secretFile, newSecret(), { mode: 0o400 });
  chownSync(secretFile, 61234, 0);
  const env = Object.fromEntries([setting('Environment').split('=')]);
  lan.point('web', 11, 12);

  async function startUnit(hostName: string, number: number): Promise<Replica> {
    const container = new Container(await lan.addHost(number), { image, user, env });
    for (const path of ['/tmp', '/run/systemd']) container.addVolume(path);
    container.addVolume(
      `/run/${setting('RuntimeDirectory')}`,
      setting('RuntimeDirectoryMode'),
      user,
    );
    container.mount(secretFile, `${credentials}/${setting('LoadCredential').split(':')[0]}`);
    container.mount(join(root, 'examples/deploy'), '/etc/systemd/system');
    const command = setting('ExecStart').replace('%d', credentials).replace('%H', hostName);
    return { container, peer: container.start(command.split(' ')) };
  }

  const [first, second] = [await startUnit('alpha', 11), await startUnit('beta', 12)];
  const asRoot = (line: string) => first.container.run(['sh', '-c', line], '0:0');
  expect(await asRoot('systemd-analyze verify hearsay.service')).toBe('');
  const list = (flags: string[]) => asRoot(`${commandsIn(unit).at(-1)} ${flags.join(' ')}`);
  await expectListed(list, 'alive', ['alpha', 'beta']);
  await expectQuietEnd(second.peer);
  await expectListed(list, 'left', ['beta']);
});

test('a node that is process 1 ends on a signal while it waits for a name', async (context) => {
  const lan = await lanWithImage(context);
  const container = new Container(await lan.addHost(11), imageSettings);
  writeFileSync(join(lan.folder, 'config.txt'), 'nowhere:5001\n');
  container.mount(join(lan.folder, 'config.txt'), '/config.txt');
  const peer = container.start([...entrypoint, 'peer', '--neighbors', 'nowhere:7000']);
  const seed = container.start(['seed', '--config', '/config.txt']);
  for (const node of [peer, seed])
    await expect.poll(() => node.stderr).toContain('trying again for 10 s');
  expect(await Promise.all([stop(peer), stop(seed, 'SIGINT')])).toEqual([143, 130]);
});

test("the guide's program waits for three members, and leaves on SIGTERM", async (context) => {
  const lan = await lanWithImage(context);
  const { lines = [] } = guide.blocks.find(({ info }) => info === 'js join.mjs') ?? {};
  writeFileSync(join(image, 'lib/service.mjs'), lines.join('\n'));
  const secretFile = join(lan.folder, 'secret');
  writeFileSync(secretFile, newSecret());
  const programs: Program[] = [];
  lan.point('web', 11, 12, 13);
  for (const number of [11, 12, 13]) {
    const container = new Container(await lan.addHost(number), imageSettings);
    container.mount(secretFile, '/run/secrets/hearsay');
    programs.push(container.start(['node', '/usr/local/lib/service.mjs']));
  }
  for (const program of programs)
    await expect.poll(() => program.stdout + program.stderr).toMatch(/^3 members\n$/m);
  for (const program of programs) await expectQuietEnd(program);
});
