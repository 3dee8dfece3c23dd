/** Takes from an iterator all that it has ready, since asking another thread for each item would cost more than the item. */
import { setImmediate as nextTurn } from 'node:timers/promises';

const ITEMS_MAX = 1000;

export class ReadyItems<Item> {
  /** The request that is under way, or whose outcome has not been passed on. */
  private asked: Promise<IteratorResult<Item>> | null;
  /** Resolves when the first item has an outcome. */
  readonly started: Promise<unknown>;

  /** It asks for the first item at once. `takesSeveral`: false if an item must not be asked for before it is wanted. */
  constructor(
    private readonly pull: () => Promise<IteratorResult<Item>>,
    private readonly takesSeveral: boolean,
  ) {
    this.asked = pull();
    this.started = this.asked.catch(() => undefined);
  }

  /** Waits for one item. Empty at the end. A failure is thrown only after the items before it. Calls must not overlap. */
  async take(): Promise<readonly Item[]> {
    const asked = this.asked ?? this.pull();
    this.asked = null;
    const first = await asked;
    if (first.done) return [];
    const items = [first.value];
    if (!this.takesSeveral) return items;
    const later = nextTurn(null);
    while (items.length < ITEMS_MAX) {
      this.asked = this.pull();
      const result = await Promise.race([this.asked.catch(() => null), later]);
      if (result === null || result.done) break;
      this.asked = null;
      items.push(result.value);
    }
    return items;
  }
}
