/** The conditions that `conclave wait` accepts. */
import { findChoice, suggest } from '../../base/errors/did-you-mean.js';
import { usageError } from '../../base/errors/user-error.js';
import { quoted } from '../../base/errors/wrong-value.js';
import { parseWhole } from '../../base/text/duration.js';

/**
 * `leader`: a majority confirms the leader. `healthy`: every node answers, can serve, and agrees on the
 * leader; without leaders (Paxos), every node is connected to every other. `converged`: healthy, and every
 * node has applied the same log to the same state. `commit`: a majority answers and the index is committed.
 *
 * With shards, all but `commit` cover the metadata group and every shard. `shard`, as typed after a colon, limits one to that shard.
 */
export type Condition =
  | { readonly type: 'leader' | 'healthy' | 'converged'; readonly text: string; readonly shard?: string }
  | { readonly type: 'commit'; readonly text: string; readonly index: number; readonly shard?: string };

/** What is missing for `converged` if nodes have applied the same log with different results: part of the `TIMEOUT` error. */
export const DIFFERENT_STATES = 'the nodes have different states';

const PLAIN = ['leader', 'healthy', 'converged'] as const;

/** Throws a usage error for anything else. */
export function parseCondition(text: string): Condition {
  const [, word, shard, bound = ''] = /^\s*(\w+):(.*?)\s*(>=\s*\d+\s*)?$/s.exec(text) ?? [];
  if (word !== undefined && shard !== undefined) return { ...parseCondition(word + bound), text, shard };
  const commit = /^commit>=(\d+)$/i.exec(text.replaceAll(' ', ''));
  if (commit !== null) {
    return { type: 'commit', text, index: parseWhole(commit[1] ?? '', 0, Number.MAX_SAFE_INTEGER) };
  }
  const type = findChoice(text, PLAIN);
  if (type !== undefined) return { type, text: type };
  throw usageError(
    'BAD_CONDITION',
    `${quoted(text)} is not a condition to wait for.`,
    suggest(text, [...PLAIN, 'commit>=N'], 'Conditions'),
  );
}
