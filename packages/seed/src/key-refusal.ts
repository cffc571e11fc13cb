/** What a seed logs when other nodes know it by another key, as after the loss of its data file. */
import type { RecordOf } from '@hearsay/common/log/records';

/** @param ifLost how the refusing node can be made to accept the new key. */
export function keyRefusal(by: string, ifLost: string): RecordOf<'own-key-refused'> {
  const restore = "restore this seed's data file, or give its old key with --key and --cert";
  return { event: 'own-key-refused', by, remedy: `${restore}. If the key is lost, ${ifLost}` };
}
