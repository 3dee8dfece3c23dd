/** What a finding shows of the run that confirmed it: the requests, their places, and the data. */
import { toPrintable, toReadable } from '../../../base/text/printable.js';
import type { RecordedRequest } from '../../../contracts/recording/recording.js';
import type { DataChange, Evidence, TracedRequest } from '../exploration.js';
import { type Harm, REMEDIES } from '../judge/harm.js';
import type { Harmful } from '../judge/judge.js';
import type { Shaper } from '../key-shaper.js';
import { type Fault, subjectOf } from '../plan/faults.js';
import { describeRequest, isSameBatch, isScript, shortName, wasCarriedOut } from '../requests.js';
import { changesBetween } from '../suite/stored-data.js';
import type { TestRun } from '../suite/suite-run.js';

const FRAMES_MAX = 4;
const SHOWN_WORDS_MAX = 8;
/** On either side of the first difference between two values. */
const CONTEXT_BYTES = 15;
const SHOWN_BYTES_MAX = 100;

export function evidenceOf(judged: Harmful): Evidence {
  const { attempt, harm, fault, run } = judged;
  const { message, note, output, repeat } = attempt;
  const call = run.places?.calls.get(harm.write);
  return {
    ...subjectOf(fault, harm.write),
    library: call?.client ?? null,
    place: call?.frames.slice(0, FRAMES_MAX) ?? [],
    waitsAt: harm.kind === 'hung' ? (run.places?.waiting.slice(0, FRAMES_MAX) ?? []) : [],
    trace: traceOf(judged),
    changes: changesIn(judged),
    ...{ message, note, remedy: REMEDIES[harm.remedy], fault: attempt.fault, repeat, output },
  };
}

/** The data of a test that stopped before its last write differs anyway, so it is not compared. */
function changesIn({ control, harm, fault, run }: Harmful): readonly DataChange[] | null {
  const { kind, repeat, struck, window, write } = harm;
  if (!control?.data || run.data === null || (window && kind !== 'race')) return null;
  const writesOf = ({ recording }: TestRun): RecordedRequest[] =>
    recording.requests.filter((one) => one.isWrite && (wasCarriedOut(one) || one === struck));
  const firstTries = writesOf(run).filter((one) => repeat === undefined || !isSameBatch(one, repeat));
  const hasFinished =
    run.result === 'passed' || (run.result === 'failed' && firstTries.length >= writesOf(control).length);
  if (!hasFinished) return null;
  const changes = changesBetween(control.data, run.data, write, fault.test.shaper);
  return changes.length === 0 && window && run.result === 'passed'
    ? exactChangeOf(window.key, run, control)
    : changes;
}

/** The summary of the data hides numbers and long values, but a race that its test has not noticed rests on them. */
function exactChangeOf(key: string, run: TestRun, control: TestRun): readonly DataChange[] {
  const [own = '', usual = ''] = [run, control].map(({ copies }) =>
    copies
      .find((copy) => copy.key === key)
      ?.command.slice(2)
      .join(' '),
  );
  const differsAt = [...`${own} `].findIndex((byte, at) => byte !== usual[at]);
  const start = Math.max(0, differsAt - CONTEXT_BYTES);
  const shown = (value: string): string =>
    `${start > 0 ? '...' : ''}${toPrintable(value.slice(start, start + 2 * CONTEXT_BYTES))}`;
  return own === '' || usual === ''
    ? []
    : [{ key: toPrintable(key), withFault: shown(own), withoutFault: shown(usual) }];
}

function traceOf({ harm, fault, run: { places, recording } }: Harmful): readonly TracedRequest[] {
  const shown = harm.window?.story ?? requestsAround(recording.requests, harm, fault);
  const connections = [...new Set(shown.map(({ connection }) => connection))];
  return shown.map((one, at) => ({
    connection: connections.indexOf(one.connection) + 1,
    call: harm.kind === 'race' ? (at % 2) + 1 : null,
    ...tracedRequestOf(one, fault.test.shaper),
    isStruck: one === harm.struck,
    place: places?.calls.get(one)?.frames[0] ?? null,
  }));
}

export function tracedRequestOf(
  one: RecordedRequest,
  shaper: Shaper,
): Pick<TracedRequest, 'reply' | 'request'> {
  const [command] = one.commands;
  const isPlain = command !== undefined && !one.isTransaction && !isScript(one);
  return {
    request: isPlain
      ? [shortName(command.name), ...command.words.slice(0, SHOWN_WORDS_MAX)]
          .map((word) => toPrintable(word.slice(0, SHOWN_BYTES_MAX)))
          .join(' ')
      : describeRequest(one, shaper),
    reply: one.answer?.text ? toReadable(one.answer.text.slice(0, SHOWN_BYTES_MAX)) : null,
  };
}

function requestsAround(
  requests: readonly RecordedRequest[],
  { repeat, struck, write }: Harm,
  { effect }: Fault,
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
