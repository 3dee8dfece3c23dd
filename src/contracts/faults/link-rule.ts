/** The faults that a link can have in one direction, shared by the simulator's network and real nodes. */

export type LinkRule =
  /** No message gets through. */
  | { readonly type: 'cut' }
  | { readonly type: 'drop'; readonly probability: number }
  /** Some messages arrive twice. */
  | { readonly type: 'duplicate'; readonly probability: number }
  /** Each message is delayed by `delayMs` plus up to `jitterMs`. The order does not change. */
  | { readonly type: 'delay'; readonly delayMs: number; readonly jitterMs: number }
  /** Each message gets its own delay of up to `withinMs`, so later ones may overtake earlier ones. */
  | { readonly type: 'reorder'; readonly withinMs: number }
  | { readonly type: 'throttle'; readonly bytesPerSecond: number };

/** Whether the rule affects any message. A probability or delay of 0 does not. */
export function hasEffect(rule: LinkRule): boolean {
  switch (rule.type) {
    case 'cut':
    case 'throttle':
      return true;
    case 'drop':
    case 'duplicate':
      return rule.probability > 0;
    case 'delay':
      return rule.delayMs + rule.jitterMs > 0;
    case 'reorder':
      return rule.withinMs > 0;
  }
}

/** The effect on a link, for example `loses 10 % of messages`. */
export function describeRule(rule: LinkRule): string {
  switch (rule.type) {
    case 'cut':
      return 'is cut';
    case 'drop':
      return `loses ${percent(rule.probability)} of messages`;
    case 'duplicate':
      return `delivers ${percent(rule.probability)} of messages twice`;
    case 'delay': {
      const { delayMs, jitterMs } = rule;
      return `delays messages by ${jitterMs === 0 ? delayMs : `${delayMs} to ${delayMs + jitterMs}`} ms`;
    }
    case 'reorder':
      return `reorders messages within ${rule.withinMs} ms`;
    case 'throttle':
      return `carries ${rule.bytesPerSecond} bytes per second`;
  }
}

function percent(probability: number): string {
  return `${Number((100 * probability).toPrecision(6))} %`;
}

export function losesAll(rule: LinkRule): boolean {
  return rule.type === 'cut' || (rule.type === 'drop' && rule.probability === 1);
}

/** Whether the rule makes messages arrive later. */
export function isSlowing({ type }: LinkRule): boolean {
  return type === 'delay' || type === 'reorder' || type === 'throttle';
}
