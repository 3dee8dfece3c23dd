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
  raftReport,
} from '../../../dashboard/model/cluster-state.js';
import { lagOf } from '../../../dashboard/model/lag.js';
import { since } from '../demo-cluster.js';
import { majorityMissing, whereNext } from '../instructions.js';
import type { Story } from '../story.js';

export interface RaftProgress {
  readonly step: 'elect' | 'write' | 'kill' | 'fail over' | 'write again' | 'start' | 'catch up' | 'done';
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
      caption: () => ['Three nodes, and no leader yet.', `The ${CANDIDATE}.`],
      advance(_, state) {
        const leader = leaderOf(state);
        return leader && { step: 'write', leader: leader.id, ...countedIn(state) };
      },
      awaits: 'leader',
      moment: electionMoment,
    },
    write: {
      async perform(demo, { leader = '' }) {
        demo.stage.title(`Write: acknowledged once ${COMMITTED}`);
        const written = await demo.writeGreeting();
        await demo.stage.next();
        demo.stage.title('Read from a follower: it asks the leader for the commit index, then answers');
        const follower = demo.backend.nodes.find(({ id }) => id !== leader)?.id ?? leader;
        return { ...written, ...(await demo.readGreeting(follower)) };
      },
      caption: ({ leader }, how) => [`${leader} is the leader: a majority voted for it.`, how.write],
      advance: (progress, state) =>
        followLeader(progress, state) ?? (hasCommittedWrite(progress, state) ? { step: 'kill' } : null),
    },
    kill: {
      async perform(demo, { leader = '' }) {
        demo.stage.title(`Kill the leader: send SIGKILL to ${leader} and keep writing`);
        const gap = await demo.killAndWrite(leader);
        return { newLeader: gap.leader, failoverMs: gap.ms };
      },
      caption: ({ leader }, how) => [`Committed: ${COMMITTED}.`, how.kill(leader)],
      advance: followLeader,
    },
    'fail over': {
      perform: (demo) => demo.checkGreeting(),
      caption: ({ leader }, how, state) => [
        `${leader} is down. The cluster has no leader.`,
        majorityMissing(state, how) ?? 'Wait: a follower will time out and start an election.',
      ],
      advance: (_, state) => leaderOf(state) && { step: 'write again', ...countedIn(state) },
      awaits: 'new leader',
      moment: electionMoment,
    },
    'write again': {
      caption: (_, how, state) => [
        `${leaderOf(state)?.id ?? 'Another node'} took over. Two of three are a majority.`,
        how.write,
      ],
      advance: (progress, state) =>
        !wentDown(progress.leader, state) || hasCommittedWrite(progress, state) ? { step: 'start' } : null,
    },
    start: {
      async perform(demo, { leader = '' }) {
        demo.stage.title(`Restart ${leader}: ${CATCHING_UP}`);
        const startedMs = performance.now();
        await demo.act('start', leader);
        const { commitIndex, nodes } = await demo.waitFor('converged');
        const back = `${leader} is back as a ${nodes.find(({ id }) => id === leader)?.role}`;
        demo.stage.say(`${back}; all three nodes have the same data after ${since(startedMs)} ms`);
        demo.stage.say(`commit index ${commitIndex}, applied on every node`);
      },
      caption: ({ leader }, how) => [
        `Committed without ${leader}, which now lags behind.`,
        how.start(leader),
      ],
      advance: ({ leader }, state) => (wentDown(leader, state) ? null : { step: 'catch up' }),
    },
    'catch up': {
      caption: ({ leader }, how, state) =>
        wentDown(leader, state)
          ? [`${leader} went down again before it had caught up.`, how.start(leader)]
          : [`${leader} is back as a follower.`, `Wait: ${CATCHING_UP}.`],
      advance({ leader }, state) {
        const back = state.nodes.filter(isPresent).find(({ id }) => id === leader);
        return back && leaderOf(state) && lagOf(state, back) === 0 ? { step: 'done' } : null;
      },
      awaits: 'sign that it has caught up',
    },
    done: {
      caption: ({ leader }, how, state) => [
        `${leader} caught up. No acknowledged write was lost.`,
        ...how.partition(leaderOf(state)?.id ?? leader),
        ...whereNext('paxos'),
      ],
    },
  },
};

function electionMoment(state: ClusterState): readonly string[] | null {
  const leader = leaderOf(state);
  if (leader === null) return null;
  return [
    `${leader.id} won the election. The screen is frozen here.`,
    'Look back: [ and ] by event, < and > by message.',
    'i explains the rule. Space continues the tour.',
  ];
}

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
function hasCommittedWrite({ commandsBefore = 0 }: RaftProgress, state: ClusterState): boolean {
  const leading = leaderOf(state);
  const report = leading !== null && isPresent(leading) ? raftReport(leading) : null;
  if (report === null) return (countedIn(state).commandsBefore ?? 0) > commandsBefore;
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
