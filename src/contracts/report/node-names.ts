/**
 * Which names new nodes can have. Nodes check it as well as the tools: a name that a command takes for something else would
 * let it act on the wrong node.
 */

const LENGTH_MAX = 32;

/** They choose nodes by their state, wherever a command takes names such as `n1` or `n1,n3`. */
export const SELECTOR_WORDS = ['leader', 'followers', 'random', 'minority', 'majority', 'all'] as const;
export type SelectorWord = (typeof SELECTOR_WORDS)[number];

/** Followed by a colon and a shard or key, they choose among the nodes of that shard: `leader:3`, `replicas:key=user:1001`. */
export const SHARD_WORDS = ['leader', 'followers', 'replicas'] as const;

export interface ShardSelector {
  readonly word: (typeof SHARD_WORDS)[number];
  /** As typed, for `chooseShard`. */
  readonly shard: string;
}

/** Words that stand where a name could: `bench --at any`, `RAFT PROMOTE n4 REPLACING n3`. */
const OTHER_WORDS: readonly string[] = ['any', 'replacing', 'demoting'];

export function isSelectorWord(selector: string): selector is SelectorWord {
  return (SELECTOR_WORDS as readonly string[]).includes(selector);
}

/** Null for any other selector. The word may have any case. */
export function shardSelectorOf(selector: string): ShardSelector | null {
  const [, typed = '', shard = ''] = /^\s*(\w+):(.*)$/s.exec(selector) ?? [];
  const word = SHARD_WORDS.find((one) => one === typed.toLowerCase());
  return word === undefined ? null : { word, shard };
}

/** Whether the selector can only be resolved if it is known who leads. */
export function needsLeader(selector: string): boolean {
  const word = shardSelectorOf(selector)?.word ?? selector;
  return word === 'leader' || word === 'followers';
}

/** Whether `text` has the form of the ids that conclave gives to faults, such as `f1`. */
export function isFaultId(text: string): boolean {
  return /^f\d+$/i.test(text);
}

/**
 * Why no new node can be called `name`; null if one can. The text completes an error message. `taken`: the names of all
 * present and former members. Only those are found here that differ in case, and so are easily confused.
 */
export function reasonAgainstName(name: string, taken: readonly string[]): string | null {
  if (!/^[a-z0-9][a-z0-9_-]*$/i.test(name) || name.length > LENGTH_MAX) {
    return `a name has up to ${LENGTH_MAX} letters, digits, dashes and underscores, and starts with a letter or digit`;
  }
  if (isSelectorWord(name.toLowerCase()) || OTHER_WORDS.includes(name.toLowerCase())) {
    return 'it has another meaning in commands';
  }
  if (isFaultId(name)) return 'it could be the id of a fault';
  const like = taken.find((id) => id !== name && id.toLowerCase() === name.toLowerCase());
  return like === undefined ? null : `it differs from ${like} only in case`;
}
