/**
 * Passing an error on is right only if the next call can work again. So once for each client library, this runs another test after one whose
 * connection was closed, unless the shared runs have already shown that the library connects again.
 */

import type { RecordedRequest } from '../../../contracts/recording/recording.js';
import { exemptBy } from '../exemptions.js';
import { faultWords, struckIn } from '../plan/filters.js';
import type { Baseline, BaselineTest } from '../record/baseline.js';
import { groupBy } from '../requests.js';
import type { TrialRunner } from '../run/trials.js';
import { keyOf, type TestRun } from '../suite/suite-run.js';
import type { Harm } from './harm.js';
import type { Harmful, Judgement } from './judge.js';

const CLOSING_EFFECTS: readonly (string | undefined)[] = ['lose-request', 'lose-reply'];

/** A trial that closed a connection, did no harm, and ended before its client had another connection. */
interface Closure {
  readonly judged: Judgement;
  readonly struck: RecordedRequest;
  /** The next test of its file that sends a request. */
  readonly successor: BaselineTest;
  /** Whether the test after it in a shared run has sent nothing. */
  readonly isSuspect: boolean;
}

export class ReconnectionChecker {
  private readonly closures: Closure[] = [];
  /** The client libraries that have been seen to connect again. */
  private readonly reconnecting = new Set<string>();

  constructor(private readonly baseline: Baseline) {}

  /** `trials` are those of one run, in order. `isCutShort`: it ended before all its tests had a result. */
  note(trials: readonly Judgement[], isCutShort: boolean): void {
    for (const [at, judged] of trials.entries()) {
      const { fault, harm, run } = judged;
      const struck = closedBy(judged);
      if (struck === undefined) continue;
      const next = trials[at + 1]?.run;
      const isFollowed = next !== undefined && next.id?.file === run.id?.file;
      const successor = this.successorOf(fault.test);
      if (hasReconnected(run, struck) || (isFollowed && !isSilent(next)))
        this.reconnecting.add(struck.client);
      else if (harm === null && successor !== undefined) {
        const isSuspect = isFollowed || (next === undefined && isCutShort);
        this.closures.push({ judged, struck, successor, isSuspect });
      }
    }
  }

  /** One for each client library that may not connect again. An application may configure two clients of one library differently. */
  get toCheck(): readonly Closure[] {
    return [...groupBy(this.closures, ({ struck }) => struck.client)].flatMap(
      ([client, all]) =>
        all.find(({ isSuspect }) => isSuspect) ?? (this.reconnecting.has(client) ? [] : all[0]),
    );
  }

  private successorOf({ id }: BaselineTest): BaselineTest | undefined {
    const { sequence, tests } = this.baseline;
    const ofFile = sequence
      .filter((one) => id !== null && one.id?.file === id.file)
      .map((one) => keyOf(one.id));
    return ofFile
      .slice(ofFile.indexOf(keyOf(id)) + 1)
      .flatMap((key) => tests.find((test) => keyOf(test.id) === key) ?? [])
      .find(({ usual }) => usual.every((requests) => requests.length > 0));
  }
}

/** Resolves with the harm if the successor fails without having sent anything, but passes in the same run without the fault. */
export async function checkReconnection(
  { judged, successor }: Closure,
  runner: Pick<TrialRunner, 'runInTurn' | 'repeatLineOf'>,
): Promise<Harmful | null> {
  const { fault } = judged;
  const words = faultWords(fault.filter, fault.effect);
  const [run, later] = await runner.runInTurn(fault.test, words, successor);
  const struck = run && closedBy({ fault, run });
  if (!run || !struck || hasReconnected(run, struck)) return null;
  if ((later?.result !== 'failed' && later?.result !== 'hung') || !isSilent(later)) return null;
  const [control, usual] = await runner.runInTurn(fault.test, null, successor);
  if (control?.result !== 'passed' || usual?.result !== 'passed') return null;
  const harm: Harm = {
    kind: later.result === 'hung' ? 'hung' : 'wrong result',
    doubt: 'stays-closed',
    remedy: 'reopen',
    struck,
    write: struck,
    repeat: undefined,
    resent: [],
    client: null,
    origin: undefined,
    isLocated: run.places !== null,
  };
  const repeat = runner.repeatLineOf([fault.test, successor], words);
  const note = `The next test, "${successor.named?.name}", then sent nothing, and ${later.result}.`;
  const attempt = { ...judged.attempt, ...exemptBy('stays-closed'), message: later.message, note, repeat };
  return { ...judged, attempt, control, harm, isDismissed: false, repeat, run };
}

function closedBy({
  fault: { effect, filter },
  run,
}: Pick<Judgement, 'fault' | 'run'>): RecordedRequest | undefined {
  const isClosing = run.hasStruck && CLOSING_EFFECTS.includes(effect.words[0]);
  return isClosing ? struckIn(run.recording.requests, filter, effect) : undefined;
}

function hasReconnected({ recording: { requests } }: TestRun, struck: RecordedRequest): boolean {
  const at = requests.indexOf(struck);
  const earlier = new Set(requests.slice(0, at + 1).map(({ connection }) => connection));
  return requests
    .slice(at)
    .some(({ client, connection }) => client === struck.client && !earlier.has(connection));
}

function isSilent({ recording }: TestRun): boolean {
  return recording.requests.length === 0;
}
