/** Lists of values under topics and patterns. A change replaces a list, so readers may keep it. */

import type { TopicSelector } from '@hearsay/common/api';
import { PatternMap } from '../topic-lists/patterns.js';

const none: readonly never[] = [];

export class SelectorMap<V extends { readonly selector: TopicSelector; readonly serial: number }> {
  readonly topics = new Map<string, readonly V[]>();
  readonly patterns = new PatternMap<readonly V[]>();

  get(selector: TopicSelector): readonly V[] {
    const isTopic = typeof selector === 'string';
    return (isTopic ? this.topics.get(selector) : this.patterns.get(selector.pattern)) ?? none;
  }

  get lists(): (readonly V[])[] {
    return [...this.topics.values(), ...this.patterns.values()];
  }

  add(value: V): void {
    this.replace(value.selector, this.get(value.selector).concat(value));
  }

  /** @returns whether the value was there. */
  delete(value: V): boolean {
    const values = this.get(value.selector);
    const at = values.indexOf(value);
    if (at >= 0) this.replace(value.selector, values.toSpliced(at, 1));
    return at >= 0;
  }

  /** The values under the topic itself come first, and the others follow by their age. */
  matching(topic: string): readonly V[] {
    const named = this.topics.get(topic) ?? none;
    if (this.patterns.size === 0) return named;
    const others = this.patterns.matching(topic);
    if (others.length <= 1) return others[0] ? named.concat(others[0]) : named;
    return named.concat(others.flat().sort((a, b) => a.serial - b.serial));
  }

  private replace(selector: TopicSelector, values: readonly V[]): void {
    const [table, name] =
      typeof selector === 'string' ? [this.topics, selector] : [this.patterns, selector.pattern];
    if (values.length === 0) table.delete(name);
    else table.set(name, values);
  }
}
