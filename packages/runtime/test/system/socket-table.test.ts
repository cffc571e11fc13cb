import { expect, test } from 'vitest';
import { socketsInNetstat } from '../../src/system/socket-table.js';

const outputs = {
  'a German Windows': [
    '  Proto  Lokale Adresse   Remoteadresse    Status',
    '  TCP    0.0.0.0:5001     0.0.0.0:0        ABHÖREN',
    '  TCP    [::1]:50123      [::1]:5001       WARTEND',
    '  UDP    127.0.0.1:6001   *:*',
  ].join('\r\n'),
  macOS: [
    'Proto Recv-Q Send-Q  Local Address   Foreign Address  (state)',
    'tcp46      0      0  *.5001          *.*              LISTEN',
    'tcp4       0      0  *.5002          *.*              CLOSED',
    'tcp6       0      0  ::1.50123       ::1.5001         TIME_WAIT',
    'udp4       0      0  127.0.0.1.6001  *.*',
  ].join('\n'),
};

test.each(Object.entries(outputs))('the netstat of %s shows who listens', (_, output) => {
  expect(socketsInNetstat(output)).toEqual([
    { type: 'tcp', ip: '0.0.0.0', port: 5001, remotePort: 0 },
    { type: 'tcp', ip: '::1', port: 50123, remotePort: 5001 },
    { type: 'udp', ip: '127.0.0.1', port: 6001, remotePort: 0 },
  ]);
});
