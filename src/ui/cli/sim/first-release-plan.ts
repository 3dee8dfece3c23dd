/** Converts the plan files of release 2cb29b9. They say version 1 like later ones, but have no `founders`. */

type Fields = Readonly<Record<string, unknown>>;

/** By engine and former name. */
const RENAMED_INVARIANTS: Readonly<Record<string, string>> = {
  'raft acknowledged is durable': 'acknowledged entries are durable',
  'raft commit index and term never go back': 'commit index and term never decrease',
  'raft committed is kept': 'committed entries are kept',
  'raft committed is on a quorum': 'committed entries are on a majority',
  'paxos acknowledged is durable': 'accepted values are durable',
  'paxos chosen stays chosen': 'chosen values stay chosen',
  'paxos promises never go back': 'promises are kept',
};

/** The content as it is written today, still unchecked; null if it is not from that release. */
export function convertFirstReleasePlan(content: unknown): Fields | null {
  const file: Fields = Object(content);
  const plan: Fields = Object(file.plan);
  const { cachedMax, ...paxos }: Fields = Object(plan.paxos);
  if ('founders' in plan || typeof cachedMax !== 'number' || !Array.isArray(plan.nodes)) return null;
  return {
    ...file,
    plan: { ...plan, founders: plan.nodes.length, paxos: { ...paxos, preparesAhead: cachedMax > 0 } },
    invariant: RENAMED_INVARIANTS[`${plan.engine} ${file.invariant}`] ?? file.invariant,
  };
}
