/** What a finding shows of the run that confirmed it: the requests, their places, and the data. */
import { toPrintable, toReadable } from '../../../base/text/printable.js';
import type { RecordedRequest } from '../../../contracts/recording/recording.js';
import type { DataChange, Evidence, TracedRequest } from '../exploration.js';
import { type Damage, REMEDIES } from '../judging/damage.js';
import { type Step, subjectOf } from '../planning/steps.js';
import { describeRequest, isSameBatch, isScript, shortName, wasCarriedOut } from '../requests.js';
import { changesBetween } from '../running/stored-data.js';
import type { TestRun } from '../running/suite-run.js';
import type { Sighting } from './findings.js';

const FRAMES_MAX = 4;
const SHOWN_WORDS_MAX = 8;
const SHOWN_BYTES_MAX = 100;

/** `run` had the fault, and `control` had none. */
export function evidenceOf(sighting: Sighting, run: TestRun, control: TestRun): Evidence {
  const { attempt, damage, step } = sighting;
  const { fault, message, note, output, repeat } = attempt;
  const call = run.places?.calls.get(damage.write);
  return {
    ...subjectOf(step, damage.write),
    library: call?.client ?? null,
    place: call?.frames.slice(0, FRAMES_MAX) ?? [],
    waitsAt: damage.harm === 'hung' ? (run.places?.waiting.slice(0, FRAMES_MAX) ?? []) : [],
    trace: traceOf(sighting, run),
    changes: changesIn(sighting, run, control),
    ...{ message, note, remedy: REMEDIES[damage.remedy], fault, repeat, output },
  };
}

/** The data of a test that stopped before its last write differs anyway, so it is not compared. */
function changesIn({ damage, step }: Sighting, run: TestRun, control: TestRun): readonly DataChange[] | null {
  const { harm, repeat, struck, window, write } = damage;
  if (control.data === null || run.data === null || (window && harm !== 'race')) return null;
  const writesOf = ({ recording }: TestRun): RecordedRequest[] =>
    recording.requests.filter((one) => one.isWrite && (wasCarriedOut(one) || one === struck));
  const firstTries = writesOf(run).filter((one) => repeat === undefined || !isSameBatch(one, repeat));
  const hasFinished =
    run.result === 'passed' || (run.result === 'failed' && firstTries.length >= writesOf(control).length);
  return hasFinished ? changesBetween(control.data, run.data, write, step.test.shaper) : null;
}

function traceOf({ damage, step }: Sighting, { places, recording }: TestRun): readonly TracedRequest[] {
  const shown = damage.window?.story ?? requestsAround(recording.requests, damage, step);
  const connections = [...new Set(shown.map(({ connection }) => connection))];
  return shown.map((one, at) => {
    const [command] = one.commands;
    const isPlain = command !== undefined && !one.isTransaction && !isScript(one);
    return {
      connection: connections.indexOf(one.connection) + 1,
      call: damage.harm === 'race' ? (at % 2) + 1 : null,
      request: isPlain
        ? [shortName(command.name), ...command.words.slice(0, SHOWN_WORDS_MAX)]
            .map((word) => toPrintable(word.slice(0, SHOWN_BYTES_MAX)))
            .join(' ')
        : describeRequest(one, step.test.shaper),
      reply: one.answer?.text ? toReadable(one.answer.text.slice(0, SHOWN_BYTES_MAX)) : null,
      isStruck: one === damage.struck,
      place: places?.calls.get(one)?.frames[0] ?? null,
    };
  });
}

function requestsAround(
  requests: readonly RecordedRequest[],
  { repeat, struck, write }: Damage,
  { effect }: Step,
): readonly RecordedRequest[] {
  // The first write of a transaction that is refused while it is queued is noted a second time.
  const isNotedAgain = (one: RecordedRequest): boolean =>
    !effect.strikesReply && struck.isTransaction && one.atMs > struck.atMs && isSameBatch(one, struck);
  const isOfOtherClient = ({ connection }: RecordedRequest): boolean =>
    repeat !== undefined && [write, struck, repeat].every((one) => one.connection !== connection);
  const all = requests.filter((one) => !isNotedAgain(one) && !isOfOtherClient(one));
  const at = all.indexOf(struck);
  return all.filter((one, place) => (place >= at - 1 && place <= at + 2) || one === write || one === repeat);
}
