/** Lets `recover` choose the copy of each group by the length of its log. */
import type { PlantedBug } from '../planted-bug.js';

/** The successor appends about this many itself. */
const FEW_ENTRIES = 5;

export const longestCopyRecovered: PlantedBug = {
  name: 'longest-copy-recovered',
  title: 'recover takes the longest copy of each shard, not the most up-to-date one',
  story:
    'The leader of a shard is cut off, and appends writes that nobody commits. Its successor commits fewer ' +
    'entries in a later term. The survivor takes the longer log, and so loses acknowledged writes that an ' +
    'intact node still had.',
  source: 'Raft, section 5.4.1',
  needs: { adaptiveHeartbeat: true, leaseReads: true, noSync: true, rareFault: 'recover' },
  exposedBy: ['long-log', 'recover'],
  isLikelyIn: ({ faults, nodes }) =>
    faults.some(({ amount, name }) => name === 'long-log' && amount > FEW_ENTRIES) &&
    faults.some(({ name, target }) => name === 'recover' && target.length === nodes.length),
  shardRules: { compareEnds: (one, other) => one.index - other.index },
};
