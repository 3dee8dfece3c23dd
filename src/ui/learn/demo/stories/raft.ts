/** The story of engines with a leader: a cluster elects a leader, loses it and loses no acknowledged write. */
import { UserError } from '../../../../base/errors/user-error.js';
import {
  type ClusterState,
  highestCommit,
  isDown,
  isPresent,
  leaderOf,
  ledReport,
  type NodeState,
  newestTerm,
  raftReport,
} from '../../../dashboard/model/cluster-state.js';
import { lagOf } from '../../../dashboard/model/lag.js';
import { since } from '../demo-cluster.js';
import { PUT_LINE, remedyFor } from '../instructions.js';
import type { Story, Viewer } from '../story.js';
import { askToGet, askToKill, whereNext } from './common-steps.js';

export interface RaftProgress {
  readonly step: 'elect' | 'write' | 'kill' | 'fail over' | 'get' | 'start' | 'catch up' | 'done';
  /** The current leader, then the leader that was killed. Empty before the first election. */
  readonly leader: string;
  /** Under etcd: what the gateways had counted when the step began. Their reports do not show whose entries a log has. */
  readonly commandsBefore?: number;
}

interface RaftResult {
  readonly leader: string;
  readonly newLeader: string;
  readonly writeMs: number;
  readonly readMs: number;
  /** From SIGKILL of the leader to the next acknowledged write. */
  readonly failoverMs: number;
}

const CANDIDATE = 'first node whose election timer runs out asks for votes';
const COMMITTED = 'a majority has the entry on disk';
const CATCHING_UP = 'it catches up on the entries it missed';

export const RAFT_STORY: Story<RaftProgress, RaftResult> = {
  start: { step: 'elect', leader: '' },
  steps: {
    elect: {
      async perform(demo) {
        demo.stage.title(`Elect: the ${CANDIDATE}`);
        await demo.printPastEvents();
        const { leader, term } = await demo.waitFor('leader');
        if (leader === null) throw new UserError('NO_LEADER', 'The cluster has no leader right now.');
        demo.stage.say(`${leader} leads in term ${term}`);
        return { leader };
      },
      caption: () => ({
        happened: 'Three real processes, and no leader yet.',
        next: `Wait: the ${CANDIDATE}.`,
      }),
      advance(_, state) {
        const leader = leaderOf(state);
        return leader && { step: 'write', leader: leader.id, ...countedIn(state) };
      },
      awaits: 'leader',
    },
    write: {
      perform(demo) {
        demo.stage.title(`Put a key: the client hears OK once ${COMMITTED}`);
        return demo.put();
      },
      caption: ({ leader }) => ({
        happened: `${leader} is the leader: a majority voted for it.`,
        next: 'Put a key, and watch COMMIT rise.',
        line: PUT_LINE,
      }),
      advance: (progress, state, viewer) =>
        followLeader(progress, state) ??
        (viewer.key !== null || hasCommittedWrite(progress, state, viewer) ? { step: 'kill' } : null),
    },
    kill: {
      async perform(demo, { leader = '' }) {
        demo.stage.title(`Kill the leader: end the process of ${leader}, and keep writing`);
        demo.showLine('kill leader');
        const gap = await demo.killAndWrite(leader);
        return { newLeader: gap.leader, failoverMs: gap.ms };
      },
      caption: (_, state) => ({
        happened: `Committed: ${COMMITTED}.`,
        ...askToKill('leader', 'Now kill the leader, and watch the term.', state),
      }),
      advance: followLeader,
    },
    'fail over': {
      caption: ({ leader }) => ({
        happened: `${leader} is down, so its heartbeats have stopped.`,
        next: 'Wait: an election timer runs out, and that node asks for votes.',
      }),
      advance: (_, state) => leaderOf(state) && { step: 'get' },
      awaits: 'new leader',
    },
    get: {
      perform: (demo, { leader, newLeader = '' }) =>
        demo.get(demo.backend.nodes.find(({ id }) => id !== leader && id !== newLeader)?.id ?? newLeader),
      caption: (_, state, viewer) => ({
        happened: `${leaderOf(state)?.id ?? 'Another node'} has won term ${newestTerm(state)}. Two of three votes are enough.`,
        ...askToGet(viewer),
      }),
      endsWith: 'read',
    },
    start: {
      async perform(demo, { leader = '' }) {
        demo.stage.title(`Restart ${leader}: ${CATCHING_UP}`);
        demo.showLine(`start ${leader}`);
        const startedMs = performance.now();
        await demo.act('start', leader);
        const { commitIndex, nodes } = await demo.waitFor('converged');
        const back = `${leader} is back as a ${nodes.find(({ id }) => id === leader)?.role}`;
        demo.stage.say(`${back}; all three nodes have the same data after ${since(startedMs)} ms`);
        demo.stage.say(`every node has committed entry ${commitIndex}`);
      },
      caption: ({ leader }) => ({
        happened: `The committed write has survived. The log of ${leader} is now behind.`,
        next: `Start ${leader} again, and watch it catch up.`,
        line: `start ${leader}`,
      }),
      advance: ({ leader }, state) => (wentDown(leader, state) ? null : { step: 'catch up' }),
    },
    'catch up': {
      caption({ leader }, state) {
        const remedy = remedyFor(state);
        if (remedy !== null) return { happened: `${leader} has not caught up yet.`, ...remedy };
        const happened = `${leader} starts with its log, and the leader tells it what is committed.`;
        return { happened, next: `Wait: ${CATCHING_UP}.` };
      },
      advance({ leader }, state) {
        const back = state.nodes.filter(isPresent).find(({ id }) => id === leader);
        return back && leaderOf(state) && lagOf(state, back) === 0 ? { step: 'done' } : null;
      },
      awaits: 'sign that it has caught up',
    },
    done: {
      caption: (_, { engine }, viewer) => ({
        happened: 'Only a leader with a majority can commit, and what it commits stays.',
        // The network of etcd cannot be disturbed.
        ...whereNext(engine === 'etcd' ? 'pause leader' : 'fault isolate leader --for 30s', viewer),
      }),
    },
  },
};

function wentDown(node: string, { nodes }: ClusterState): boolean {
  return nodes.filter(isDown).some(({ id }) => id === node);
}

function followLeader(progress: RaftProgress, state: ClusterState): Partial<RaftProgress> | null {
  if (wentDown(progress.leader, state)) return { step: 'fail over' };
  const leader = leaderOf(state)?.id ?? progress.leader;
  const known = state.nodes.find(({ id }) => id === progress.leader);
  return leader !== progress.leader && hasSteppedDown(known) ? { leader } : null;
}

/**
 * Whether leadership was transferred, or the old leader was removed. If the old leader does not say so itself, it has been killed,
 * even if that is not visible yet.
 */
function hasSteppedDown(leader: NodeState | undefined): boolean {
  return leader === undefined || (isPresent(leader) && ledReport(leader)?.role !== 'leader');
}

/** Whether anything is committed beyond the no-op entry that every leader appends first. */
function hasCommittedWrite(
  { commandsBefore = 0 }: RaftProgress,
  state: ClusterState,
  viewer: Viewer,
): boolean {
  const leading = leaderOf(state);
  const report = leading !== null && isPresent(leading) ? raftReport(leading) : null;
  // The count of etcd's gateways includes reads, so it serves only where no prompt reports the write.
  if (report === null)
    return viewer.readonlyCluster !== null && (countedIn(state).commandsBefore ?? 0) > commandsBefore;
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
