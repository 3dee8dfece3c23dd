/**
 * The Paxos demo: two proposers compete for a key. Then one is killed, and writes continue without an election. All times are measured.
 */
import { errorMessage } from '../../../base/errors/user-error.js';
import { wrapWords } from '../../../base/text/text-width.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { parseCondition } from '../../../cluster/api/condition.js';
import { roundsPerOperation } from '../../../contracts/report/paxos-report.js';
import { DUEL_MOVES, type PlayedMove, playMove } from './duel.js';
import { eventsOf, lessonOf, moveText } from './duel-text.js';
import { Narrator } from './narrator.js';
import {
  checkPromise,
  type DemoContext,
  killAndWrite,
  readGreeting,
  since,
  startCluster,
  startNode,
  TIMEOUT_MS,
  writeGreeting,
} from './steps.js';

/** Takes the write and is then killed. */
const WRITER = 'n1';
const READER = 'n2';
/** With its indentation, a line fits 80 columns. */
const TEXT_COLUMNS = 76;

export interface PaxosDemoResult {
  readonly engine: 'paxos';
  readonly killed: string;
  readonly writeMs: number;
  readonly readMs: number;
  /** From SIGKILL of the writer to the next acknowledged write. */
  readonly gapMs: number;
  /** The moves of the duel; fewer than three if one has failed. */
  readonly duel: readonly PlayedMove[];
}

/** The caller deletes the cluster, even after an error. */
export async function narratePaxos(demo: DemoContext): Promise<PaxosDemoResult> {
  const { stage } = demo;
  const { backend } = await startCluster(demo, 'paxos');
  const narrator = new Narrator(backend, (text) => stage.event(text));
  try {
    stage.title(`Write through ${WRITER}: no leader needed; ${WRITER} proposes, a majority accepts`);
    const writeMs = await writeGreeting(demo, backend, WRITER);
    await stage.next();
    stage.title(`Read through ${READER}: a Paxos round finds the chosen value`);
    const readMs = await readGreeting(demo, backend, READER);
    await stage.next();
    const duel = await fight(demo, backend);
    const gapMs = await killWriter(demo, backend, narrator);
    await stage.next();
    await checkPromise(demo, backend);
    await stage.next();
    await bringBack(demo, backend);
    await stage.next();
    return { engine: 'paxos', killed: WRITER, writeMs, readMs, gapMs, duel };
  } finally {
    narrator.close();
  }
}

async function fight({ signal, stage }: DemoContext, backend: Backend): Promise<readonly PlayedMove[]> {
  const say = (text: string): void => {
    for (const line of wrapWords(text, TEXT_COLUMNS)) stage.say(line);
  };
  const played: PlayedMove[] = [];
  for (const move of DUEL_MOVES) {
    stage.title(`Duel, move ${played.length + 1}: ${moveText(move)}`);
    try {
      const outcome = await playMove(backend, move, TIMEOUT_MS);
      played.push(outcome);
      for (const text of [...eventsOf(outcome), lessonOf(outcome) ?? []].flat()) say(text);
    } catch (error) {
      signal.throwIfAborted();
      say(`That failed: ${errorMessage(error)}`);
      say('The story goes on without the duel. Run the demo again to see it.');
      break;
    }
    await stage.next();
  }
  return played;
}

async function killWriter(demo: DemoContext, backend: Backend, narrator: Narrator): Promise<number> {
  const { stage } = demo;
  stage.title(`Kill ${WRITER}: send SIGKILL and keep writing; no election needed`);
  narrator.start();
  const gap = await killAndWrite(demo, backend, WRITER);
  await narrator.stop();
  stage.say(gap.text);
  return gap.ms;
}

async function bringBack(demo: DemoContext, backend: Backend): Promise<void> {
  const { stage, signal } = demo;
  stage.title(`Restart ${WRITER}: it learns each key the next time that key is written`);
  const startedMs = performance.now();
  await startNode(demo, backend, WRITER);
  await backend.waitFor(parseCondition('healthy'), { timeoutMs: TIMEOUT_MS, signal });
  stage.say(`all three nodes connected again after ${since(startedMs)} ms`);
  const { paxos } = await backend.describe(TIMEOUT_MS);
  if (!paxos) return;
  stage.say(
    `operations chosen: ${paxos.chosen}, rounds per operation: ${roundsPerOperation(paxos) ?? '-'}, conflicts: ${paxos.conflicts}`,
  );
}
