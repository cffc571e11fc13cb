/** An event emitter that hears of each new listener, for events that cost network traffic. */
import { EventEmitter } from 'node:events';

export abstract class ListenedEmitter<
  Events extends Record<keyof Events, unknown[]>,
> extends EventEmitter<Events> {
  constructor() {
    super();
    this.#watchListeners();
  }

  protected abstract listenerAdded(event: string): void;

  override removeAllListeners(...event: [event?: unknown]): this {
    (super.removeAllListeners as (event?: unknown) => this)(...event);
    if (event.length === 0) this.#watchListeners();
    return this;
  }

  #watchListeners(): void {
    (this as EventEmitter).on('newListener', (event) => this.listenerAdded(String(event)));
  }
}
