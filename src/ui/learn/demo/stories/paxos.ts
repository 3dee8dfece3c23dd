/** The story of Paxos: two proposers compete for a key. Then one is killed, and writes continue without an election. */
import { roundsPerOperation } from '../../../../contracts/report/paxos-report.js';
import {
  type ClusterState,
  figuresOfNode,
  isDown,
  isPresent,
  type NodeState,
} from '../../../dashboard/model/cluster-state.js';
import { since, TIMEOUT_MS } from '../demo-cluster.js';
import { type Instructions, majorityMissing, whereNext } from '../instructions.js';
import type { Story } from '../story.js';
import { type GuidedDuel, type PlayedMove, performDuel } from './duel.js';

export interface PaxosProgress {
  readonly step: 'write' | 'duel' | 'kill' | 'write without it' | 'start' | 'write again' | 'done';
  /** The last proposer, which is to be killed, then the killed node. Empty before the first write. */
  readonly proposer: string;
  /** Operations chosen before the step began, by proposer. */
  readonly chosen: Readonly<Record<string, number>>;
}

interface PaxosResult {
  readonly killed: string;
  readonly writeMs: number;
  readonly readMs: number;
  /** From SIGKILL of the writer to the next acknowledged write. */
  readonly gapMs: number;
  /** The moves of the duel; fewer than three if one has failed. */
  readonly duel: readonly PlayedMove[];
}

/** In the printed story, this node takes the write and is then killed. */
const WRITER = 'n1';
const READER = 'n2';
const LEARNING = 'learns each key the next time that key is written';

export const PAXOS_STORY: Story<PaxosProgress, PaxosResult> = {
  start: { step: 'write', proposer: '', chosen: {} },
  obstacle: majorityMissing,
  steps: {
    write: {
      async perform(demo) {
        demo.stage.title(`Write through ${WRITER}: no leader needed; ${WRITER} proposes, a majority accepts`);
        const written = await demo.writeGreeting(WRITER);
        await demo.stage.next();
        demo.stage.title(`Read through ${READER}: a Paxos round finds the chosen value`);
        return { ...written, ...(await demo.readGreeting(READER)) };
      },
      caption: (_, how) => ['Three nodes, no leader. Any node can propose.', how.write],
      advance: (progress, state) =>
        state.nodes.some(isDown) || newProposer(progress, state) ? enter('duel', progress, state) : null,
    },
    duel: {
      perform: async (demo) => ({ duel: await performDuel(demo) }),
      advance: (progress, state) => enter('kill', progress, state),
    },
    kill: {
      async perform(demo) {
        demo.stage.title(`Kill ${WRITER}: send SIGKILL and keep writing; no election needed`);
        const gap = await demo.killAndWrite(WRITER);
        return { killed: WRITER, gapMs: gap.ms };
      },
      caption: ({ proposer }, how) => [
        `${proposer} proposed the value, a majority accepted.`,
        how.kill(proposer),
      ],
      advance: (progress, state) =>
        state.nodes.some(isDown) ? enter('write without it', progress, state) : null,
    },
    'write without it': {
      perform: (demo) => demo.checkGreeting(),
      caption: ({ proposer }, how) => [
        `${proposer} is down. The other two still form a majority.`,
        how.write,
      ],
      advance(progress, state) {
        if (!state.nodes.some(isDown)) return enter('write again', progress, state);
        return newProposer(progress, state) ? enter('start', progress, state) : null;
      },
    },
    start: {
      async perform(demo) {
        demo.stage.title(`Restart ${WRITER}: it ${LEARNING}`);
        const startedMs = performance.now();
        await demo.act('start', WRITER);
        await demo.waitFor('healthy');
        demo.stage.say(`all three nodes connected again after ${since(startedMs)} ms`);
        const { paxos } = await demo.backend.describe(TIMEOUT_MS);
        if (!paxos) return;
        demo.stage.say(
          `operations chosen: ${paxos.chosen}, rounds per operation: ${roundsPerOperation(paxos) ?? '-'}, conflicts: ${paxos.conflicts}`,
        );
      },
      caption: ({ proposer }, how) => [
        `Chosen without ${proposer}, and without an election.`,
        how.start(proposer),
      ],
      advance({ proposer }, state) {
        const isBack = state.nodes.filter(isPresent).some(({ id }) => id === proposer);
        return isBack ? { step: 'write again', chosen: chosenOf(state) } : null;
      },
    },
    'write again': {
      caption: ({ proposer }, how) => [`${proposer} is back.`, `It ${LEARNING}.`, how.write],
      advance: (progress, state) => (newProposer(progress, state) ? enter('done', progress, state) : null),
    },
    done: {
      caption: (progress, how) =>
        closingLines(progress, how, 'A duel of two proposers: conclave demo --engine paxos --text'),
    },
  },
};

/** The story in which the viewer plays the duel. Other steps are skipped if things happen early, but the duel never is. */
export function paxosStoryWith(duel: GuidedDuel): typeof PAXOS_STORY {
  const steps: typeof PAXOS_STORY.steps = {
    ...PAXOS_STORY.steps,
    duel: {
      caption: () => duel.lines(),
      keyOf: (key) =>
        key === 'n' || key === 'N'
          ? { intent: key === 'n' ? 'continue the duel' : 'end the duel', run: () => duel.press(key) }
          : null,
      advance: (progress, state) => (duel.isOver ? enter('kill', progress, state) : null),
    },
    done: { caption: (progress, how) => closingLines(progress, how) },
  };
  return { ...PAXOS_STORY, steps };
}

function closingLines({ proposer }: PaxosProgress, how: Instructions, ...hints: string[]): readonly string[] {
  const summary = 'All nodes are up. No acknowledged write was lost.';
  return [summary, ...how.partition(proposer), ...hints, ...whereNext('raft')];
}

/** Once a node is down, the tour stays with it, even if other nodes propose. */
function enter(step: PaxosProgress['step'], progress: PaxosProgress, state: ClusterState): PaxosProgress {
  const proposer = state.nodes.find(isDown)?.id ?? newProposer(progress, state) ?? progress.proposer;
  return { step, proposer, chosen: chosenOf(state) };
}

/** A node whose proposal was chosen since the step began; null if there is no such node. */
function newProposer({ chosen }: PaxosProgress, { nodes }: ClusterState): string | null {
  return nodes.find((node) => chosenBy(node) > (chosen[node.id] ?? 0))?.id ?? null;
}

function chosenOf({ nodes }: ClusterState): Readonly<Record<string, number>> {
  return Object.fromEntries(nodes.map((node) => [node.id, chosenBy(node)]));
}

/** Counted from the start of the node, since a write can be faster than the first report. */
function chosenBy(node: NodeState): number {
  return figuresOfNode(node)?.chosen ?? 0;
}
