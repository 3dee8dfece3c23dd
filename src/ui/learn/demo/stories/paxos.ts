/**
 * The story of Paxos: two proposers compete for a key. Then a proposer is killed, and the others continue without an election. The duel
 * comes first because a restart skips 100,000 ballots.
 */
import { roundsPerOperation } from '../../../../contracts/report/paxos-report.js';
import {
  type ClusterState,
  figuresOfNode,
  isDown,
  isPresent,
  type NodeState,
} from '../../../dashboard/model/cluster-state.js';
import { since, TIMEOUT_MS } from '../demo-cluster.js';
import { PUT_LINE } from '../instructions.js';
import type { Scene, Story } from '../story.js';
import { askToGet, askToKill, LOOK_UP, whereNext } from './common-steps.js';
import { type GuidedDuel, type PlayedMove, performDuel } from './duel.js';

export interface PaxosProgress {
  readonly step: 'write' | 'duel' | 'kill' | 'get' | 'look up' | 'start' | 'done';
  /** The proposer of the write, which is to be killed, then the killed node. Empty before the first write. */
  readonly proposer: string;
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
  start: { step: 'write', proposer: '' },
  steps: {
    write: {
      perform(demo) {
        demo.stage.title(`Put a key: no leader needed; ${WRITER} proposes, a majority accepts`);
        return demo.put(WRITER);
      },
      caption: () => ({
        happened: 'Three nodes, no leader. Any node can propose.',
        next: 'Put a key, and watch a majority accept it.',
        line: PUT_LINE,
      }),
      advance(_, { nodes }, { key, readonlyCluster }) {
        // Reads are chosen too, so the count alone serves only where no prompt reports the write.
        const mayHaveWritten = key !== null || readonlyCluster !== null;
        const node = nodes.find(isDown) ?? nodes.find((one) => mayHaveWritten && chosenBy(one) > 0);
        return node === undefined ? null : { step: isDown(node) ? 'kill' : 'duel', proposer: node.id };
      },
    },
    duel: { perform: async (demo) => ({ duel: await performDuel(demo) }) },
    kill: {
      async perform(demo) {
        demo.stage.title(`Kill ${WRITER}: send SIGKILL and keep writing; no election needed`);
        demo.showLine(`kill ${WRITER}`);
        const gap = await demo.killAndWrite(WRITER);
        return { killed: WRITER, gapMs: gap.ms };
      },
      caption: ({ proposer }, state) => killScene(firstWrite(proposer), proposer, state),
      advance(_, { nodes }) {
        const down = nodes.find(isDown);
        return down === undefined ? null : { step: 'get', proposer: down.id };
      },
    },
    get: {
      perform: (demo) => demo.get(READER),
      caption: ({ proposer }, _, viewer) => ({
        happened: `${proposer} went down. The other two still form a majority.`,
        ...askToGet(viewer),
      }),
      endsWith: 'read',
    },
    'look up': LOOK_UP,
    start: {
      async perform(demo) {
        demo.stage.title(`Restart ${WRITER}: it ${LEARNING}`);
        demo.showLine(`start ${WRITER}`);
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
      caption: ({ proposer }) => ({
        happened: `The cluster works without ${proposer}, and held no election.`,
        next: `Start ${proposer} again. It ${LEARNING}.`,
        line: `start ${proposer}`,
      }),
      advance: ({ proposer }, { nodes }) =>
        nodes.some((node) => node.id === proposer && !isPresent(node)) ? null : { step: 'done' },
    },
    done: {
      caption: ({ proposer }, _, viewer) => ({
        happened: `${proposer} is back. No acknowledged write was lost.`,
        // A read-only tour has no duel, but the printed story does.
        ...whereNext(`fault isolate ${proposer} --for 30s`, viewer),
      }),
    },
  },
};

/** The story in which the viewer plays the duel. It needs all nodes, so it is skipped if one is down before the first write. */
export function paxosStoryWith(duel: GuidedDuel): typeof PAXOS_STORY {
  const steps: typeof PAXOS_STORY.steps = {
    ...PAXOS_STORY.steps,
    duel: {
      caption: ({ proposer }) => duel.scene(firstWrite(proposer)),
      keyOf(key) {
        if (key === 'N') return { intent: 'end the duel', run: () => duel.end() };
        return key === 'return'
          ? { intent: 'continue the duel', run: () => duel.continue(), clearsAnswers: true }
          : null;
      },
      advance: () => (duel.isOver ? { step: 'kill' } : null),
    },
    kill: {
      ...PAXOS_STORY.steps.kill,
      caption: ({ proposer }, state) =>
        killScene('Any node can propose, and no chosen value is lost.', proposer, state),
    },
  };
  return { ...PAXOS_STORY, steps };
}

function firstWrite(proposer: string): string {
  return `${proposer} proposed the value, a majority accepted.`;
}

function killScene(happened: string, proposer: string, state: ClusterState): Scene {
  return { happened, ...askToKill(proposer, `There is no leader to kill, so kill ${proposer}.`, state) };
}

/** Counted from the start of the node, since a write can be faster than the first report. */
function chosenBy(node: NodeState): number {
  return figuresOfNode(node)?.chosen ?? 0;
}
