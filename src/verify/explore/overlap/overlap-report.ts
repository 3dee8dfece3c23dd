/** Puts overlaps into the terms of a report: their attempts, their causes, and the evidence of a race. */
import { relative } from 'node:path';
import { frameOfSite } from '../adapters/overlap/protocol.js';
import { exemptBy } from '../exemptions.js';
import {
  type Attempt,
  type Finding,
  type Frame,
  OVERLAP,
  type OverlapEvidence,
  overlapWords,
  type Subject,
  type TracedRequest,
} from '../exploration.js';
import { REMEDIES } from '../judge/harm.js';
import { keyPatternOf } from '../plan/filters.js';
import { isFailure } from '../record/baseline.js';
import { entriesFor, type Instance } from '../report/acceptance.js';
import { tracedRequestOf } from '../report/evidence.js';
import { commandsOf, describeRequest, mainKeyOf, wasCarriedOut } from '../requests.js';
import type { Outcome, Ruling } from './outcome.js';
import { conflictsOf, nameOfOverlap, type Overlap } from './pairs.js';

const TRACED_MAX = 16;
const SEEN_MAX = 3;
const NOT_HELD = 'The call did not come to the same request in this run.';

/** The runs of one test alone that show a race. */
export interface Proof {
  readonly overlapped: Outcome;
  readonly inOrder: Outcome;
  readonly reversed: Outcome;
}

export function faultOf(overlap: Overlap): readonly string[] {
  return overlapWords(nameOfOverlap(overlap));
}

export function subjectOfOverlap({ held, other, pair: { test }, request }: Overlap): Subject {
  const rivals = conflictsOf(other.requests, held.requests);
  const rival = rivals.find(({ isWrite }) => isWrite) ?? rivals[0] ?? request;
  const [own, its] = [request, rival].map((one) => describeRequest(one, test.shaper));
  return {
    test: test.named,
    request: `${own}, overlapped by ${its}`,
    title: null,
    isWrite: request.isWrite,
    effect: OVERLAP,
  };
}

/** `ruling` is null if the test has passed. */
export function attemptOf(
  overlap: Overlap,
  outcome: Outcome,
  ruling: Ruling | 'missed' | null,
  repeat: string,
): Attempt {
  const { hasHung, record, run, summary } = outcome;
  const hasFailed = isFailure(run) || (record?.failures.length ?? 0) > 0;
  const attempt: Attempt = {
    ...subjectOfOverlap(overlap),
    ...summary,
    ...{
      durationMs: run.durationMs,
      commands: run.recording.commands,
      appliedTwice: 'no',
      passedOnError: false,
    },
    ...{ verdict: ruling === 'harm' ? 'harm' : 'no harm', exemption: null, note: null, struck: true },
    outcome: hasHung ? 'hung' : hasFailed ? 'failed' : 'passed',
    message: record?.failures[0]?.text ?? run.message,
    fault: faultOf(overlap).join(' '),
    repeat,
  };
  if (ruling === 'missed')
    return { ...attempt, outcome: 'never struck', struck: false, verdict: null, note: NOT_HELD };
  return ruling === null || ruling === 'harm' ? attempt : { ...attempt, ...exemptBy(ruling) };
}

/** A cause is the function that was held, and what the other call did to its keys. */
export function instanceOf({ held, other, pair, point, request }: Overlap): Instance {
  const { file, function: name } = placeOf(point.site);
  const rivals = [...new Set(conflictsOf(other.requests, held.requests).map(commandsOf))].sort();
  const cause = {
    harm: 'race' as const,
    commands: `${OVERLAP} with ${rivals.join(', ')}`,
    keys: [keyPatternOf(request, pair.test.shaper)],
    sentFrom: { file, function: name },
  };
  return { cause, key: mainKeyOf(request), behaviour: null, isRepeat: false, isForgotten: false };
}

export function findingOf(overlap: Overlap, instance: Instance, proof: Proof, repeat: string): Finding {
  const { held, moment, pair, point } = overlap;
  const { commands, keys } = instance.cause;
  const evidence = overlapEvidenceOf(overlap, proof);
  const [which, rest] = held === pair.calls[0] ? ['first', 'second'] : ['second', 'first'];
  const wait = moment === 'request' ? 'before it sent a request' : 'after it had got a reply';
  return {
    ...subjectOfOverlap(overlap),
    ...{ harm: 'race', harms: ['race'], commands, keys, library: null, waitsAt: [], changes: null },
    ...{ otherTests: [], client: [], also: [], toAccept: entriesFor([instance]) },
    place: [placeOf(point.site)],
    trace: traceOf(overlap, proof.overlapped),
    overlap: evidence,
    message: evidence.seen[0]?.overlapped ?? null,
    note: `The ${which} call was held at this line, ${wait}, and the ${rest} one ran meanwhile.`,
    remedy: REMEDIES.overlap,
    fault: faultOf(overlap).join(' '),
    repeat,
    output: proof.overlapped.summary.output,
  };
}

function placeOf(site: string): Frame {
  const frame = frameOfSite(site);
  return { ...frame, file: relative('.', frame.file) };
}

/** The hold tells the requests of the two calls apart. Only those on their shared keys are shown. */
function traceOf({ held, pair }: Overlap, { record, run }: Outcome): readonly TracedRequest[] {
  if (!record?.hold) return [];
  const { endMs, hold, startMs } = record;
  const requests = run.recording.requests.filter(
    (one) => wasCarriedOut(one) && one.atMs >= startMs && one.atMs <= (endMs ?? Number.POSITIVE_INFINITY),
  );
  const ofOther = requests.filter(({ atMs }) => atMs >= hold.fromMs && atMs <= hold.untilMs);
  const ofHeld = requests.filter((one) => !ofOther.includes(one));
  const shared = new Set([...conflictsOf(ofHeld, ofOther), ...conflictsOf(ofOther, ofHeld)]);
  const shown = requests.filter((one) => shared.has(one)).slice(0, TRACED_MAX);
  const connections = [...new Set(shown.map(({ connection }) => connection))];
  return shown.map((one) => ({
    ...tracedRequestOf(one, pair.test.shaper),
    connection: connections.indexOf(one.connection) + 1,
    call: ofOther.includes(one) === (held === pair.calls[0]) ? 2 : 1,
    isStruck: false,
    place: null,
  }));
}

function overlapEvidenceOf({ pair: { body, calls } }: Overlap, proof: Proof): OverlapEvidence {
  const { inOrder, overlapped, reversed } = proof;
  const statementAt = (at: number): OverlapEvidence['calls'][number] => {
    const { line = body.line, text = '' } = body.statements[at] ?? {};
    return { file: relative('.', body.file), line, text };
  };
  const seen = (
    statement: OverlapEvidence['seen'][number]['statement'],
    textOf: (outcome: Outcome) => string,
  ) => ({
    statement,
    overlapped: textOf(overlapped),
    inOrder: textOf(inOrder),
    reversed: textOf(reversed),
  });
  const ending = ({ hasHung, uncaught }: Outcome): string =>
    hasHung ? 'hangs' : uncaught === null ? 'ends' : `throws ${uncaught}`;
  const resultAt =
    (at: number) =>
    (outcome: Outcome): string => {
      const failure = [...outcome.errors, ...outcome.later].find(({ statement }) => statement === at);
      if (failure === undefined) return outcome.hasHung ? 'hangs' : 'passes';
      return `${failure.kind === 'assertion' ? 'fails with' : 'throws'} ${failure.text}`;
    };
  const failed = [overlapped, reversed].flatMap(({ errors, later }) =>
    [...errors, ...later].map(({ statement }) => statement),
  );
  const all = [
    ...(ending(overlapped) === 'ends' ? [] : [seen(null, ending)]),
    ...(overlapped.hasHung ? [] : [...new Set(failed)]).map((at) => seen(statementAt(at), resultAt(at))),
  ];
  // If one statement alone sees what neither order gives, the others add nothing.
  const telling = all.filter((one) => one.overlapped !== one.inOrder && one.overlapped !== one.reversed);
  const differing = all.filter((one) => one.overlapped !== one.inOrder || one.overlapped !== one.reversed);
  const againstEach = [
    differing.find((one) => one.overlapped !== one.inOrder),
    differing.find((one) => one.overlapped !== one.reversed),
  ].flatMap((one) => one ?? []);
  return {
    calls: calls.map(({ at }) => statementAt(at)),
    seen: telling.length > 0 ? telling.slice(0, SEEN_MAX) : againstEach,
  };
}
