/** The base class of all nodes and connections that the library returns. */
import { EventEmitter } from 'node:events';

export abstract class ListenedEmitter<
  Events extends Record<keyof Events, unknown[]>,
> extends EventEmitter<Events> {
  constructor() {
    super();
    this.#watchListeners();
  }

  /** Some events cost network traffic, so they begin only when a listener is added. */
  protected listenerAdded?(event: string): void;

  abstract close(): Promise<void>;

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  override removeAllListeners(...event: [event?: unknown]): this {
    (super.removeAllListeners as (event?: unknown) => this)(...event);
    if (event.length === 0) this.#watchListeners();
    return this;
  }

  #watchListeners(): void {
    (this as EventEmitter).on('newListener', (event) => this.listenerAdded?.(String(event)));
  }
}
