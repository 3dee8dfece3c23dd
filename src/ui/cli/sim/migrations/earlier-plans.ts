/** Converts the plan files of earlier releases. The results are still unchecked. */

import { isObject } from '../../../../base/text/json.js';

type Fields = Readonly<Record<string, unknown>>;

/** Before this version, each node, the network and each kind of client had a single random stream. */
const OWN_STREAMS_FROM = 7;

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

/** `isConverted`: the release that wrote the file had nodes that took other steps. */
export function migratePlanFile(content: unknown): {
  readonly current: unknown;
  readonly isConverted: boolean;
} {
  const converted = convertFirstReleasePlan(content);
  const file: Fields = converted ?? Object(content);
  if (!isObject(file.plan)) return { current: content, isConverted: false };
  const sharesStreams = Number(file.version) < OWN_STREAMS_FROM;
  const plan = { ...withoutOlderNodes(file.plan), ...(sharesStreams && { sharesStreams }) };
  return { current: { ...file, plan }, isConverted: converted !== null };
}

/** Plans could ask for nodes that acted like those of earlier releases. They get today's nodes instead. */
function withoutOlderNodes({ lacksEvenPlacement, lacksReceipts, ...plan }: Fields): Fields {
  const { connections } = plan;
  if (!isObject(connections) || !isObject(connections.peers)) return plan;
  const { olderNodes, olderOffer, ...peers } = connections.peers;
  return { ...plan, connections: { ...connections, peers: { floorNodes: [], ...peers } } };
}

/**
 * The plan files of release 2cb29b9 say version 1 like later ones, but have no `founders`. Returns the content as it is written today,
 * still unchecked; null if it is not from that release.
 */
function convertFirstReleasePlan(content: unknown): Fields | null {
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
