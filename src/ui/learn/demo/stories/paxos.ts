/** The story of Paxos: a proposer is killed, and the others read its value and change it without an election. */

import { putKey } from '../../../cli/keys/key-operations.js';
import { figuresOfNode, isDown, isPresent, type NodeState } from '../../../dashboard/model/cluster-state.js';
import { since } from '../demo-cluster.js';
import { KEY, lineFor, PUT_LINE } from '../instructions.js';
import type { Story } from '../story.js';
import { askToGet, askToKill, whereNext } from './common-steps.js';

export interface PaxosProgress {
  readonly step: 'write' | 'kill' | 'get' | 'change' | 'start' | 'done';
  /** The proposer of the write, which is to be killed, then the killed node. Empty before the first write. */
  readonly proposer: string;
}

interface PaxosResult {
  readonly killed: string;
  readonly writeMs: number;
  readonly readMs: number;
  /** From SIGKILL of the writer to the next acknowledged write. */
  readonly gapMs: number;
}

/** In the printed story, this node takes the write and is then killed. */
const WRITER = 'n1';
const READER = 'n2';
const NEW_VALUE = 'lee';
const LEARNING = 'keeps its old value until the next ballot for that key';

export const PAXOS_STORY: Story<PaxosProgress, PaxosResult> = {
  start: { step: 'write', proposer: '' },
  steps: {
    write: {
      perform(demo) {
        demo.stage.title(`Put a key: ${WRITER} proposes the value, and a majority accepts it`);
        return demo.put(WRITER);
      },
      caption: () => ({
        happened: 'Three real processes. Any of them can propose.',
        next: 'Put a key, and watch a majority accept it.',
        line: PUT_LINE,
      }),
      advance(_, { nodes }, { key, readonlyCluster }) {
        // Reads are chosen too, so the count alone serves only where no prompt reports the write.
        const mayHaveWritten = key !== null || readonlyCluster !== null;
        const node = nodes.find(isDown) ?? nodes.find((one) => mayHaveWritten && chosenBy(one) > 0);
        return node === undefined ? null : { step: 'kill', proposer: node.id };
      },
    },
    kill: {
      async perform(demo) {
        demo.stage.title(`Kill ${WRITER}: end its process, and keep writing`);
        demo.showLine(`kill ${WRITER}`);
        const gap = await demo.killAndWrite(WRITER);
        return { killed: WRITER, gapMs: gap.ms };
      },
      caption: ({ proposer }, state) => ({
        happened: `${proposer} was the proposer, and the value is chosen.`,
        ...askToKill(proposer, `Does the value depend on its proposer? Kill ${proposer}.`, state),
      }),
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
    change: {
      async perform(demo) {
        demo.stage.title(`Change the key: ${READER} adopts its value, and applies the put to it`);
        demo.showLine(`${lineFor('put', KEY)} ${NEW_VALUE}`);
        await demo.withKeys(READER, (keys) => putKey(keys, KEY, NEW_VALUE));
        demo.stage.say('OK');
      },
      caption: (_, _state, { key }) => ({
        happened: 'A read needs a ballot too. Its proposer adopts the value that it finds.',
        next: 'Now change the key, which makes its next version.',
        line: `${lineFor('put', key ?? KEY)} ${NEW_VALUE}`,
      }),
      endsWith: 'write',
    },
    start: {
      async perform(demo) {
        demo.stage.title(`Restart ${WRITER}: it ${LEARNING}`);
        demo.showLine(`start ${WRITER}`);
        const startedMs = performance.now();
        await demo.act('start', WRITER);
        await demo.waitFor('healthy');
        demo.stage.say(`all three nodes connected again after ${since(startedMs)} ms`);
      },
      caption: ({ proposer }) => ({
        happened: `The new version is chosen, without ${proposer}.`,
        next: `Start ${proposer} again. It ${LEARNING}.`,
        line: `start ${proposer}`,
      }),
      advance: ({ proposer }, { nodes }) =>
        nodes.some((node) => node.id === proposer && !isPresent(node)) ? null : { step: 'done' },
    },
    done: {
      caption: ({ proposer }, _, viewer) => ({
        happened: 'Any majority can go on, and it always finds what was chosen before.',
        ...whereNext(`fault isolate ${proposer} --for 30s`, viewer),
      }),
    },
  },
};

/** Counted from the start of the node, since a write can be faster than the first report. */
function chosenBy(node: NodeState): number {
  return figuresOfNode(node)?.chosen ?? 0;
}
