/** On Windows, other users can open the control pipe for reading. A socket file stands for it. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { listenForControl } from '../../src/control/listen-for-control.js';

vi.mock('../../src/system/system.js', async (importOriginal) => {
  const real = await importOriginal<{ system: object }>();
  return { ...real, system: { ...real.system, usesPipes: true } };
});
vi.mock('../../src/control/socket-files.js', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  socketPath: () => join(scratchFolder(), 'pipe'),
}));

test.runIf(process.platform !== 'win32')(
  '32 silent clients stay, and one more closes the oldest',
  async () => {
    const opened = await listenForControl(
      { listen: { ip: '127.0.0.1', port: 6001 } },
      {
        accept: (channel) => {
          const greet = () => void channel.write(Buffer.from('hello'));
          greet();
          return { received: greet, drained: () => {}, ended: channel.end, closed: () => {} };
        },
        record: () => {},
      },
    );
    if (!opened.ok) throw new Error(opened.error);
    onTestFinished(() => opened.value.close());
    const newClient = async () => {
      const socket = connect(opened.value.path);
      await once(socket, 'data');
      return socket;
    };
    const speaker = await newClient();
    speaker.write('request');
    await once(speaker, 'data');
    const [oldest, second] = [await newClient(), await newClient()];
    for (let silent = 2; silent < 33; silent += 1) await newClient();
    await expect.poll(() => oldest.closed).toBe(true);
    for (const client of [speaker, second]) {
      client.write('request');
      expect(String(await once(client, 'data'))).toBe('hello');
    }
  },
);
