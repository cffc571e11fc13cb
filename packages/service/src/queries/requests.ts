/** The requests of this peer: finds the member, numbers each request, and waits for its answer. */

import { hash } from 'node:crypto';
import { parseNodeId } from '@hearsay/common/address';
import type { Answer } from '@hearsay/common/api';
import { quote } from '@hearsay/common/control-characters';
import { closedBy } from '@hearsay/common/options/node-options';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { failure, success } from '@hearsay/common/result';
import { TokenBucket } from '@hearsay/common/token-bucket';
import { refusal } from '../checks.js';
import type { ServiceContext } from '../context.js';
import { isLive, type MemberEntry } from '../members/member-entry.js';
import type { Members } from '../members/members.js';
import type { Done } from '../types.js';
import { knowsDirectLines } from '../wire/compat/member-record.js';
import type { Answers } from './answers.js';
import type { Queries } from './queries.js';

const unavailable = (message: string) => refusal('MEMBER_UNAVAILABLE', message);
/** IDs share a hash, and differ in their last two digits. */
const idEnds = Array.from({ length: 256 }, (_, n) => n.toString(16).padStart(2, '0'));

export class Requests {
  private readonly rate: TokenBucket | undefined;
  private count = 0;
  private idStart = '';
  /** The member that each name or address has found, until the member list changes. */
  private readonly receivers = new Map<string, MemberEntry>();
  private revision = -1;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly queries: Queries,
    private readonly answers: Answers,
  ) {
    const { settings } = context.peer;
    const isOpen = closedBy(settings) === undefined;
    this.rate = isOpen ? new TokenBucket(settings.messageRate, settings.messageRate) : undefined;
  }

  send(member: string, content: string | Buffer, ms: number, done: Done<Answer>): void {
    const found = this.find(member);
    if (!found.ok) return done(found);
    const overload = this.rateRefusal();
    if (overload !== undefined) return done(overload);
    const { selfId: from } = this.context.peer;
    const { own } = this.members.list;
    const { address, profile } = found.value.claim;
    if (this.count % idEnds.length === 0)
      this.idStart = messageIdOf(hash('sha256', `${from} ${own.run} ${this.count}`)).slice(0, -2);
    const id = this.idStart + idEnds[this.count % idEnds.length];
    this.count += 1;
    this.answers.expect(id, address, ms, (answer) => {
      if (answer !== undefined) return done(success(answer));
      const { error } = this.members.list.liveAt(address)
        ? refusal('TIMEOUT', `${member} has not answered within ${ms} ms`)
        : unavailable(`${member} has died or left before it answered`);
      done(failure({ ...error, unconfirmed: true }));
    });
    const isText = typeof content === 'string';
    const once = address === from ? undefined : ([own.run, this.count, profile.run ?? 0] as const);
    const body = { text: isText ? content : '', ms, once };
    const data = isText ? undefined : content;
    const request = { kind: 'direct', type: 'Request', id, from, body, data } as const;
    if (address !== from) this.answers.sendMessage(address, request);
    else this.queries.receiveRequest(request, from, this.context.signer?.fingerprint);
  }

  lengthRefusal(content: string | Uint8Array) {
    const { answerBytesMax } = this.context.peer.limits;
    // A character takes up to three bytes.
    const bytes = 3 * content.length > answerBytesMax ? Buffer.byteLength(content) : 0;
    if (bytes <= answerBytesMax) return undefined;
    const cause = `the request has ${bytes} bytes, but the limit is ${answerBytesMax}`;
    return refusal('TEXT_TOO_LONG', `${cause}: shorten it, or publish it as a message`);
  }

  private rateRefusal() {
    const { runtime, settings } = this.context.peer;
    if (this.rate?.take(runtime.monotonicMs()) !== false) return undefined;
    const cause = `more than ${settings.messageRate} requests a second`;
    return refusal('TOO_MANY_MESSAGES', `${cause}: raise --message-rate on all peers`);
  }

  private find(member: string) {
    const { entries, names, revision } = this.members.list;
    if (revision !== this.revision) this.receivers.clear();
    this.revision = revision;
    const known = this.receivers.get(member);
    if (known !== undefined) return success(known);
    const named = names.named(member);
    const atAddress = entries.get(member);
    if (atAddress && atAddress.identity !== 'replaced' && !named.includes(atAddress))
      named.push(atAddress);
    const live = named.filter(({ status }) => isLive(status));
    const [found] = live;
    // A peer that has no record is known only by its address.
    const isAddress = named.length === 0 && parseNodeId(member) !== undefined;
    const bare = isAddress ? this.members.all().find((one) => one.address === member) : undefined;
    if ((named.length === 0 && bare === undefined) || live.length > 1) {
      const count = named.length === 0 ? 'no' : 'more than one';
      const cause = `${count} member is named ${quote(member)}`;
      return refusal('UNKNOWN_MEMBER', `${cause}: use an address from the member list`);
    }
    if (found === undefined && bare?.status !== 'alive')
      return unavailable(`${member} is dead or has left`);
    const isSelf = found?.claim.address === this.context.peer.selfId;
    if (found === undefined || !(isSelf || knowsDirectLines(found.claim.profile)))
      return unavailable(`${member} runs a version without requests: upgrade it, or send a query`);
    this.receivers.set(member, found);
    return success(found);
  }
}
