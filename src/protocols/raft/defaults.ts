/** A core needs a name, the voters and a source of randomness; everything else has a default. */
import { newConfiguration } from '../consensus/configuration.js';
import { GROUP_ID, type NodeId } from '../consensus/types.js';
import type { RaftOptions, RecoveredState } from './options.js';

/**
 * What `createRaftCore` takes. Any other field of `RaftOptions` may be set, too. The defaults: an election timeout of 10 to
 * 20 ticks, a heartbeat every 2 ticks, messages of up to 1 MiB of entries, 8 of them in flight to each follower,
 * 64 MiB of uncommitted entries, and the whole log in memory. A program that calls `compact` also needs `readSnapshotChunk`.
 */
export interface RaftCoreSettings extends Partial<RaftOptions> {
  /** Name of this node. */
  readonly id: NodeId;
  /** Every node that votes in a new cluster, this one included: the same list on each node, and at each start. */
  readonly voters: readonly NodeId[];
  /** Uniform in [0, 1). A seeded generator makes a run repeatable. */
  readonly random: () => number;
  /** What survived the last run of this node; left out at its first start. */
  readonly recovered?: Partial<Omit<RecoveredState, 'bootstrap'>>;
}

const MEBIBYTE = 2 ** 20;
const INCARNATIONS = 2 ** 47;

export const DEFAULTS = {
  groupId: GROUP_ID,
  electionTimeoutTicksMin: 10,
  electionTimeoutTicksMax: 20,
  heartbeatTicks: 2,
  messageBytesMax: MEBIBYTE,
  inflightMessagesMax: 8,
  inflightBytesMax: 8 * MEBIBYTE,
  uncommittedBytesMax: 64 * MEBIBYTE,
  snapshotChunkBytesMax: MEBIBYTE / 4,
  logMemoryBytesMax: Number.POSITIVE_INFINITY,
  readEntries: () => [],
  readSnapshotChunk: () => null,
} satisfies Partial<RaftOptions>;

const FIRST_START: Omit<RecoveredState, 'bootstrap'> = {
  hardState: { currentTerm: 0, votedFor: null },
  snapshot: null,
  entries: [],
  lost: null,
};

/** The arguments of `RaftCore`. A setting that is undefined or null counts as left out. */
export function withDefaults(settings: RaftCoreSettings): [RaftOptions, RecoveredState] {
  const { id, random, voters, recovered, ...options } = settings;
  const incarnation = 1 + Math.floor(random() * INCARNATIONS);
  return [
    { ...DEFAULTS, incarnation, id, random, ...given(options) },
    { ...FIRST_START, ...given(recovered ?? {}), bootstrap: newConfiguration(voters) },
  ];
}

function given<Fields extends object>(fields: Fields): Partial<Fields> {
  const pairs = Object.entries(fields).filter(([, value]) => value !== undefined && value !== null);
  return Object.fromEntries(pairs) as Partial<Fields>;
}
