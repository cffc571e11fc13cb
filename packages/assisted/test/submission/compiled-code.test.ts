import { expect, test } from 'vitest';
import { folderWith, scratchFolder } from '../../../../test/kit/folders.js';
import { adapterSchema } from '../../src/adapters/adapter.js';
import { unbuiltCodeWarnings } from '../../src/submission/compiled-code.js';

test.each([
  ['./peer {port}', ['peer']],
  ['java net.Peer', ['net/Peer.class']],
  ['python3 peer.py', []],
])('without a build, `%s` causes warnings about %j', async (run, files) => {
  const submission = folderWith({ peer: '\x7fELF', 'net/Peer.class': '', 'peer.py': '' });
  const adapter = adapterSchema.parse({ name: 'trial', peer: { run } });
  const warnings = await unbuiltCodeWarnings({ adapter, submission, folder: scratchFolder() });
  expect(warnings.map((one) => one.split('has no `build`: ')[1])).toEqual(files);
});
