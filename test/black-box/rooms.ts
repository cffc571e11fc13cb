/** The subscriptions of one member that begin, overlap, replace each other and end. */
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import type { Peer } from 'hearsay';
import type { Dice } from './dice.js';
import { type Fact, patterns, rooms } from './history.js';

/** With more, a member would want nearly all rooms at all times. */
const subscriptionsMax = 3;

export class Rooms {
  private count = 0;
  private readonly stops: (() => void)[] = [];

  constructor(
    private readonly peer: Peer,
    private readonly dice: Dice,
    private readonly note: (fact: Fact) => void,
  ) {}

  change(): void {
    const { dice, stops } = this;
    for (const step of dice.pick([['begin'], ['end'], ['begin', 'end'], ['end', 'begin']])) {
      if (step === 'begin' && stops.length < subscriptionsMax) stops.push(this.begin());
      if (step === 'end' && stops.length > 0) stops.splice(dice.below(stops.length), 1)[0]?.();
    }
  }

  leaveAll(): void {
    for (const stop of this.stops.splice(0)) stop();
  }

  private begin(): () => void {
    const { dice } = this;
    const id = this.count++;
    const selector = dice.pick([...rooms, ...Object.keys(patterns)]);
    const sink = dice.pick(['handler', 'handler', 'redis'] as const);
    this.note({ is: 'subscribing', id, selector, sink });
    return sink === 'handler' ? this.addHandler(id, selector) : this.addClient(id, selector);
  }

  private addHandler(id: number, selector: string): () => void {
    const topic = selector in patterns ? { pattern: selector } : selector;
    const stop = this.peer.subscribe(topic, ({ text }) => this.heard(id, text));
    this.note({ is: 'subscribed', id });
    return () => {
      stop();
      this.note({ is: 'unsubscribed', id });
    };
  }

  /** The client has one subscription, so the confirmations end with the counts 1 and 0. */
  private addClient(id: number, selector: string): () => void {
    const { hostname, port, password } = new URL(this.peer.redisUrl as string);
    const socket = connect(Number(port), hostname);
    const send = (verb: string) =>
      socket.write(`${selector in patterns ? 'P' : ''}${verb} ${selector}\r\n`);
    const lines = createInterface({ input: socket, crlfDelay: Number.POSITIVE_INFINITY });
    lines.on('line', (line) => {
      if (line.startsWith('post ')) this.heard(id, line);
      else if (line.startsWith('-')) this.note({ is: 'error', text: line });
      else if (line === ':1') this.note({ is: 'subscribed', id });
      else if (line === ':0') {
        this.note({ is: 'unsubscribed', id });
        // The client listens a little longer, so that a message after its end would be noticed.
        setTimeout(() => socket.destroy(), 500);
      }
    });
    // A peer tells a Redis client of a gap by closing or resetting its connection.
    for (const source of [lines, socket]) source.on('error', () => socket.destroy());
    socket.on('close', () => this.note({ is: 'disconnected', id }));
    socket.write(`AUTH ${password}\r\n`);
    send('SUBSCRIBE');
    return () => send('UNSUBSCRIBE');
  }

  private heard(id: number, text: string): void {
    const [, author = '', number] = text.split(' ');
    this.note({ is: 'heard', id, author, number: Number(number) });
  }
}
