import { makeCredentials } from '@hearsay/runtime/keys/credentials';
import { describeAdmission } from './admission-suite.js';
import { describeDatagrams } from './datagram-suite.js';
import { describeRuntime } from './runtime-suite.js';
import { socketHarness } from './socket-harness.js';

const credentials = await makeCredentials();

describeRuntime('sockets', () => socketHarness());
describeRuntime('encrypted sockets', () => socketHarness(credentials));
describeAdmission('sockets', () => socketHarness(credentials));
describeDatagrams('sockets', () => socketHarness());
