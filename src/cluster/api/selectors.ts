/**
 * Node selectors: `n1`, `n1,n3`, `zone:b`, `proxy`, `leader`, `followers`, `random`, `minority`, `majority`, `all`, and for one shard `leader:3`,
 * `followers:3` and `replicas:key=user:1001`.
 */

import { closest, findChoice } from '../../base/errors/did-you-mean.js';
import { UserError, usageError } from '../../base/errors/user-error.js';
import { splitList } from '../../base/text/list.js';
import { isProxyName, PROXY_WORD } from '../../contracts/members/proxy-name.js';
import { ENGINES, type EngineName } from '../../contracts/report/engines.js';
import {
  isSelectorWord,
  needsLeader,
  SELECTOR_WORDS,
  type SelectorWord,
  type ShardSelector,
  shardSelectorOf,
} from '../../contracts/report/node-names.js';
import { chooseShard } from '../../contracts/shards/shard-choice.js';
import { requireZone, type ZoneMembers, zoneSelectorOf } from '../../contracts/zones/zones.js';
import { severalNodesError } from './backend.js';
import { clusterOption } from './clusters.js';
import type { ShardStatus } from './status.js';

/** What a selector is resolved against. */
export interface SelectorContext {
  /** The name of the cluster. */
  readonly cluster: string;
  /** See `NamedCluster`. */
  readonly needsOption?: boolean | undefined;
  /** All members, in order. */
  readonly members: readonly string[];
  /** The members that vote: only they can be a minority or a majority. */
  readonly voters: readonly string[];
  /** The members that the action can apply to; random choices are among these. */
  readonly eligible: readonly string[];
  /** Of the words, only `all` matches the proxy, and only if it is eligible. */
  readonly proxy?: string | undefined;
  /** With shards, that of the metadata group. */
  readonly leader: string | null;
  /** In order. Left out or empty: all members form one shard. */
  readonly shards?: readonly Pick<ShardStatus, 'leader' | 'replicas'>[] | undefined;
  readonly engine: EngineName;
  /** In [0,1). */
  readonly random: () => number;
}

/** For a Paxos cluster. `hint`: what to do without a leader. */
export function leaderlessError(
  hint = 'There is nothing to hand over: any node takes any command.',
): UserError {
  const message = 'A Paxos cluster has no leader and no followers: all nodes are equal.';
  return usageError('NO_LEADER', message, hint);
}

/** The name of the proxy if `name` stands for it, and otherwise `name`. */
function actualName(name: string, members: readonly string[], proxy: string | undefined): string {
  return proxy !== undefined && meansProxy(name, members) ? proxy : name;
}

/** For what must not strike a node by chance, such as a rebuild: a zone stands for its node only if it has no other. */
export function oneName(
  typed: string,
  members: readonly string[],
  proxy: string | undefined,
  zones: ZoneMembers = new Map(),
): string {
  const [only = typed, ...others] = nodesOfZone(typed, zones) ?? [];
  if (others.length > 0) throw severalNodesError(typed, [only, ...others]);
  return actualName(only, members, proxy);
}

export function nodeList(members: readonly string[]): string {
  return members.filter((id) => !isProxyName(id)).join(', ');
}

function meansProxy(name: string, members: readonly string[]): boolean {
  return name.toLowerCase() === PROXY_WORD && findChoice(name, members) === undefined;
}

/** Throws if `name` is still the word for the proxy after `actualName`, because the cluster has none. */
export function refuseMissingProxy(name: string, members: readonly string[]): void {
  if (!meansProxy(name, members)) return;
  throw usageError(
    'UNKNOWN_NODE',
    `This cluster has no proxy. Its nodes are ${members.join(', ')}.`,
    'A cluster gets one if you give "up", "run" or "dev" --keep-connections.',
  );
}

/**
 * The form that the other functions expect: `N1, n2` becomes `n1,n2`, `Leader` becomes `leader`, and `proxy` and `zone:b` become
 * names. Throws usage errors for a zone that is unknown or empty.
 */
export function normalSelector(
  typed: string,
  members: readonly string[],
  proxy?: string,
  zones: ZoneMembers = new Map(),
): string {
  const ofShard = shardSelectorOf(typed);
  if (ofShard !== null) return `${ofShard.word}:${ofShard.shard}`;
  const known = [...members, ...SELECTOR_WORDS];
  const zone = findChoice(typed.replace(/^zone=/i, ''), [...zones.keys()]);
  if (zone !== undefined && findChoice(typed, [...known, PROXY_WORD]) === undefined)
    throw usageError(
      'UNKNOWN_NODE',
      `There is no node "${typed}".`,
      `For the nodes of that zone, write: zone:${zone}`,
    );
  return splitList(typed)
    .flatMap(
      (name) => nodesOfZone(name, zones) ?? findChoice(name, known) ?? actualName(name, members, proxy),
    )
    .join();
}

/** Null unless `name` has the form `zone:b`. */
function nodesOfZone(name: string, zones: ZoneMembers): readonly string[] | null {
  const typed = zoneSelectorOf(name);
  if (typed === null) return null;
  const zone = requireZone(typed, [...zones.keys()]);
  const nodes = zones.get(zone) ?? [];
  if (nodes.length > 0) return nodes;
  throw usageError(
    'BAD_ZONES',
    `The zone ${zone} has no nodes.`,
    `To add one: conclave node add --zone ${zone}`,
  );
}

/** Checks names without querying the cluster, so that typos are reported at once. */
export function checkSelector(selector: string, members: readonly string[], hasLeader = true): void {
  const words = SELECTOR_WORDS.filter((word) => hasLeader || !needsLeader(word));
  if (isSelectorWord(selector) || shardSelectorOf(selector) !== null) return;
  for (const name of selector.split(',')) {
    if (members.includes(name)) continue;
    refuseMissingProxy(name, members);
    if (isSelectorWord(name) || shardSelectorOf(name) !== null) {
      const message = `"${name}" cannot be combined with other nodes.`;
      throw usageError('BAD_SELECTOR', message, `Name the nodes, or use ${name} alone.`);
    }
    // Whoever means one follower must not be sent to all of them, which are a majority.
    if (name === 'follower')
      throw usageError(
        'UNKNOWN_NODE',
        'There is no node "follower".',
        `Name one follower: the nodes are ${nodeList(members)}. "followers" means all of them.`,
      );
    // Whoever names a former proxy must not be sent to a voter.
    const meant = isProxyName(name.toLowerCase())
      ? PROXY_WORD
      : closest(name, [...members, ...words, PROXY_WORD]);
    throw usageError(
      'UNKNOWN_NODE',
      `There is no node "${name}".`,
      `${meant === null ? '' : `Did you mean ${meant}? `}Known nodes: ${nodeList(members)}. Or: ${words.join(', ')}.`,
    );
  }
}

/** The matching nodes, each once, in the order of the members. Throws if no node matches. */
export function resolveSelector(selector: string, context: SelectorContext): readonly string[] {
  checkSelector(selector, context.members);
  if (!ENGINES[context.engine].hasLeader && needsLeader(selector)) {
    throw leaderlessError('Name nodes, or use random, minority, majority or all.');
  }
  const chosen = new Set(matching(selector, context));
  if (chosen.size > 0) return context.members.filter((member) => chosen.has(member));
  throw new UserError(
    'NO_NODE_MATCHES',
    `No node matches "${selector}" for this action right now.`,
    `See: conclave status${clusterOption({ ...context, name: context.cluster })}`,
  );
}

function matching(selector: string, context: SelectorContext): readonly string[] {
  const eligible = context.eligible.filter((id) => selector === 'all' || id !== context.proxy);
  const ofShard = shardSelectorOf(selector);
  if (ofShard !== null) return resolveInShard(ofShard, { ...context, eligible });
  return isSelectorWord(selector) ? resolveWord(selector, { ...context, eligible }) : selector.split(',');
}

function resolveInShard({ shard, word }: ShardSelector, context: SelectorContext): readonly string[] {
  const { cluster, eligible, members, shards = [] } = context;
  const id = chooseShard(shard, Math.max(1, shards.length));
  const { leader, replicas } = shards[id] ?? { leader: context.leader, replicas: members };
  const candidates = replicas.filter((node) => eligible.includes(node));
  if (word === 'replicas') return candidates;
  if (leader !== null) return word === 'leader' ? [leader] : candidates.filter((node) => node !== leader);
  throw new UserError(
    'NO_LEADER',
    `Shard ${id} (${replicas.join(', ')}) has no leader right now.`,
    `See: conclave status${clusterOption({ ...context, name: cluster })}`,
  );
}

function resolveWord(word: SelectorWord, context: SelectorContext): readonly string[] {
  const { eligible, voters } = context;
  const drawVoters = (count: number): readonly string[] =>
    draw(
      eligible.filter((id) => voters.includes(id)),
      count,
      context.random,
    );
  switch (word) {
    case 'all':
      return eligible;
    case 'leader':
      return [requireLeader(context)];
    case 'followers': {
      const leader = requireLeader(context);
      return eligible.filter((member) => member !== leader);
    }
    case 'random':
      return draw(eligible, 1, context.random);
    case 'minority':
      return drawVoters(Math.floor((voters.length - 1) / 2));
    case 'majority':
      return drawVoters(Math.floor(voters.length / 2) + 1);
  }
}

function requireLeader(context: SelectorContext): string {
  if (context.leader !== null) return context.leader;
  throw new UserError(
    'NO_LEADER',
    'The cluster has no leader right now.',
    `Wait for one with: conclave wait --for leader${clusterOption({ ...context, name: context.cluster })}`,
  );
}

/** `count` random candidates with equal probability; all of them if there are fewer. */
function draw(candidates: readonly string[], count: number, random: () => number): readonly string[] {
  const pool = [...candidates];
  const drawn: string[] = [];
  while (drawn.length < count && pool.length > 0) {
    drawn.push(...pool.splice(Math.floor(random() * pool.length), 1));
  }
  return drawn;
}
