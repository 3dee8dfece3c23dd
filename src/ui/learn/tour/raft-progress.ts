/** The steps of the guided tour of a Raft cluster. Events complete a step, never a timer. */
import {
  type ClusterState,
  highestCommit,
  isDown,
  isPresent,
  leaderOf,
  ledReport,
  type NodeState,
} from '../../dashboard/model/cluster-state.js';
import { lagOf } from '../../dashboard/model/lag.js';

export const RAFT_STEPS = [
  'elect',
  'write',
  'kill',
  'fail over',
  'write again',
  'start',
  'catch up',
  'done',
] as const;
type RaftStep = (typeof RAFT_STEPS)[number];

export interface RaftProgress {
  readonly step: RaftStep;
  /** The current leader, then the leader that was killed. Null before the first election. */
  readonly leader: string | null;
  /** Under etcd: what the gateways had counted when the step began. Their reports do not show whose entries a log has. */
  readonly commandsBefore?: number;
}

export const RAFT_TOUR_START: RaftProgress = { step: 'elect', leader: null };

/** The step after `state`. Steps are skipped if things happen early. */
export function raftProgressAfter(progress: RaftProgress, state: ClusterState): RaftProgress {
  const next = stepAfter(progress, state);
  return next.step === progress.step ? next : raftProgressAfter(next, state);
}

function stepAfter(progress: RaftProgress, state: ClusterState): RaftProgress {
  const leader = leaderOf(state)?.id ?? null;
  const known = state.nodes.find(({ id }) => id === progress.leader);
  const wentDown = known !== undefined && isDown(known);
  switch (progress.step) {
    case 'elect':
      return leader === null ? progress : { step: 'write', leader, ...countedIn(state) };
    case 'write':
    case 'kill':
      if (wentDown) return { ...progress, step: 'fail over' };
      if (leader !== null && leader !== progress.leader && hasSteppedDown(known)) {
        return { ...progress, leader };
      }
      return progress.step === 'write' && hasCommittedWrite(progress, state)
        ? { ...progress, step: 'kill' }
        : progress;
    case 'fail over':
      if (leader === null) return progress;
      return { ...progress, step: wentDown ? 'write again' : 'catch up', ...countedIn(state) };
    case 'write again':
      if (!wentDown) return { ...progress, step: 'catch up' };
      return hasCommittedWrite(progress, state) ? { ...progress, step: 'start' } : progress;
    case 'start':
      return wentDown ? progress : { ...progress, step: 'catch up' };
    case 'catch up':
      return known !== undefined && isPresent(known) && leader !== null && lagOf(state, known) === 0
        ? { ...progress, step: 'done' }
        : progress;
    case 'done':
      return progress;
  }
}

/**
 * Whether leadership was transferred, or the old leader was removed. If the old leader does not say so itself, it has been killed,
 * even if that is not visible yet.
 */
function hasSteppedDown(leader: NodeState | undefined): boolean {
  return leader === undefined || (isPresent(leader) && ledReport(leader)?.role !== 'leader');
}

/** Whether anything is committed beyond the no-op entry that every leader appends first. */
function hasCommittedWrite({ commandsBefore = 0 }: RaftProgress, state: ClusterState): boolean {
  const leading = leaderOf(state);
  const report = leading !== null && isPresent(leading) ? ledReport(leading) : null;
  if (report?.engine !== 'raft') return (countedIn(state).commandsBefore ?? 0) > commandsBefore;
  const run = report.termRuns.findLast(({ term }) => term === report.term);
  return run !== undefined && highestCommit(state) > run.firstIndex;
}

/** Empty for other engines than etcd. */
function countedIn({ nodes }: ClusterState): Pick<RaftProgress, 'commandsBefore'> {
  const counts = nodes
    .filter(isPresent)
    .flatMap(({ report }) => (report.engine === 'etcd' ? [report.commands] : []));
  return counts.length === 0 ? {} : { commandsBefore: counts.reduce((total, count) => total + count) };
}
