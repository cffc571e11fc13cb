/** The program that uses the service of one peer in a story. */
import type { Agent } from '@hearsay/service/agent';
import { lossText } from '@hearsay/service/handover/loss-text';
import type { Done } from '@hearsay/service/types';

export class StoryUser {
  constructor(
    private readonly agent: Agent,
    private readonly tell: (line: string) => void,
  ) {}

  ask(text: string, tagWords: readonly string[]): void {
    const { agent, tell } = this;
    const tags = Object.fromEntries(tagWords.map((word) => word.split('=')));
    agent.ask(text, { tags }, (result) => {
      if (!result.ok) return tell(result.error.message);
      const { answers, silent, dead } = result.value;
      for (const one of answers) tell(`${one.name} answers "${one.error ?? one.text}"`);
      for (const one of silent) tell(`${one.name} is silent`);
      for (const one of dead) tell(`${one.name} is dead, so the query did not wait for it`);
    });
  }

  publish(topic: string, texts: readonly string[]): void {
    for (const text of texts) this.agent.publish(text, { topic }, this.tellFailure);
  }

  subscribe(topic: string): void {
    this.tellFailure(this.agent.subscribe(topic));
  }

  sync(): void {
    this.agent.afterRoundTrip(() => this.tell('the round trip is complete'));
  }

  close(): void {
    this.agent.handOver((loss) => {
      this.tell(loss === undefined ? 'nothing is lost' : lossText(loss));
      this.agent.leave();
    });
  }

  write(words: readonly string[]): void {
    for (const word of words) {
      const [key = '', value] = word.split('=');
      this.agent.writeMap({ map: 'm', key, ...(value && { value }) }, this.tellFailure);
    }
  }

  read(): void {
    const maps = this.agent.useMaps();
    if (!maps.ok) return this.tellFailure(maps);
    maps.value.whenReady(() => {
      const entries = maps.value.list('m').map(({ key, value }) => `${key}=${value}`);
      this.tell(entries.join(' '));
    });
  }

  private readonly tellFailure: Done<unknown> = (result) => {
    if (!result.ok) this.tell(result.error.message);
  };
}
