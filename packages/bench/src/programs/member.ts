/** A member with `profile: 'lan'` and a secret that only tells its parent about other members. */
import { importLibrary } from '../installed.js';

export type MemberNews =
  | { readonly kind: 'started'; readonly address: string }
  | { readonly kind: 'complete' }
  | { readonly kind: 'dead'; readonly name: string };

/** The name is the number of the members that have started earlier. */
const [name = '', ...connect] = process.argv.slice(2);
const tell = (news: MemberNews) => process.send?.(news);
process.on('disconnect', () => process.exit());

const { createPeer } = await importLibrary();
const secret = process.env.BENCH_SECRET as string;
const peer = await createPeer({ profile: 'lan', host: '127.0.0.1', name, secret, connect });
peer.on('member-dead', (member) => tell({ kind: 'dead', name: member.name }));
tell({ kind: 'started', address: peer.address });
const check = setInterval(() => {
  if (peer.neighbors().length < Number(name)) return;
  clearInterval(check);
  tell({ kind: 'complete' });
}, 100);
