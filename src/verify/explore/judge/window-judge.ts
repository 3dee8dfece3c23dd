/** Decides whether the fault in a window has done its harm. A test that merely fails proves nothing here, except in a race. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { toPrintable } from '../../../base/text/printable.js';
import { kindOfRequest, type RecordedRequest } from '../../../contracts/recording/recording.js';
import { clears, type Exemption } from '../exemptions.js';
import { lifetimesLike, nextOnKey, RULES, stores, valuesTakenBy, type Window } from '../plan/windows.js';
import type { BaselineTest } from '../record/baseline.js';
import { Callers } from '../record/callers.js';
import {
  commandsOf,
  commandsOn,
  hasEffect,
  hasResult,
  onlyDeletes,
  reserves,
  wasCarriedOut,
} from '../requests.js';
import type { TestRun } from '../suite/suite-run.js';
import type { Harm } from './harm.js';

const SHOWN_BYTES_MAX = 30;

/** The window as it was in the run with the fault. */
interface StruckWindow extends Window {
  readonly test: BaselineTest;
  readonly run: TestRun;
  readonly later: readonly RecordedRequest[];
  /** As it was without faults. */
  readonly usual: Window;
}

interface WindowHarm {
  /** The request that the finding is named after. */
  readonly write: RecordedRequest;
  /** Without it, the two requests of the window are shown. */
  readonly story?: readonly RecordedRequest[];
  readonly note: string;
  /** Without it, the remedy is the one that the rule is named after. */
  readonly remedy?: Harm['remedy'];
  readonly doubt?: Harm['doubt'];
}

/** Each returns the harm, or the rule that clears it, or null if nothing happened. */
const JUDGES: Readonly<Record<Window['rule'], (struck: StruckWindow) => WindowHarm | Exemption | null>> = {
  together: ({ key, opener, run, test }) => {
    const note = `The client stopped between these requests, and ${toPrintable(key)} was left without a time to live.`;
    return ifKeyStays(key, run, test, { write: opener, note });
  },
  renew: ({ key, run, struck, test }) => {
    const note = `${toPrintable(key)} expired between these requests, and the write brought it back without a time to live.`;
    return ifKeyStays(key, run, test, { write: struck, note });
  },
  reread: ({ key, run, struck }) => {
    if (run.result !== 'failed') return null;
    if (run.isAssertion) return 'expected-key';
    const note = `${toPrintable(key)} expired between these requests, and the call then failed with an error.`;
    const doubt = run.isAssertion === null ? 'unknown-error' : null;
    return { write: struck, note, doubt };
  },
  move: ({ later, opener, struck }) => {
    const values = valuesTakenBy(opener).filter((value) =>
      struck.commands.some((one) => stores(one, [value])),
    );
    const [value] = values;
    if (value === undefined) return null;
    if (later.some(({ commands }) => commands.some((one) => stores(one, values)))) return 'stored-again';
    const shown = toPrintable(
      value.length > SHOWN_BYTES_MAX ? `${value.slice(0, SHOWN_BYTES_MAX)}...` : value,
    );
    const note = `The client had taken out ${shown}, and stopped before it had stored it again.`;
    return { write: opener, note };
  },
  owner: ({ key, struck }) => {
    const has = (effect: 'deletes' | 'replaces'): boolean =>
      commandsOn(struck, key).some((one) => hasEffect(one, effect));
    const action = has('deletes') ? 'deleted' : has('replaces') ? 'overwrote' : 'renewed';
    const note = `The lock expired and got another owner. Its former holder then ${action} it.`;
    return hasResult(struck) ? { write: struck, note } : null;
  },
  atomic: ({ key, later, opener, run, struck, test, usual }) => {
    const { requests } = run.recording;
    const isOnKey = (one: RecordedRequest): boolean => commandsOn(one, key).length > 0;
    const read = requests.slice(0, requests.indexOf(opener)).findLast(isOnKey);
    const write = later.find(isOnKey);
    // If the test has passed and the write is the usual one, so is the data. Otherwise, `confirm.ts` compares it.
    const mayBeLost = run.result === 'passed' && write?.digest !== nextOnKey(test, usual)?.digest;
    if ((run.result !== 'failed' && !mayBeLost) || read === undefined) return null;
    if (write === undefined || commandsOf(write) !== commandsOf(opener)) return 'no-second-write';
    const between = requests.slice(requests.indexOf(opener) + 1, requests.indexOf(struck));
    if (between.some((one) => reservesKey(one, key))) return 'reserved';
    const remedy = commandsOf(struck) === 'GET' && onlyDeletes(write) ? 'getdel' : 'atomic';
    const result = mayBeLost ? 'an update is lost, although the test passes' : 'it fails';
    const note = `The test makes two calls one after the other. When both read before either writes, ${result}.`;
    return { write, story: [read, struck, opener, write], note, remedy };
  },
};

/** Returns the harm, or the rule that clears it, or null if nothing happened. */
export function judgeWindow(
  usual: Window,
  test: BaselineTest,
  run: TestRun,
  struck: RecordedRequest,
): { harm: Harm; note: string } | Exemption | 'missed' | null {
  const { rule } = usual;
  const { requests } = run.recording;
  const keysOf = ({ commands }: RecordedRequest): BinaryString[] => commands.flatMap(({ keys }) => keys);
  const key = keysOf(struck)[keysOf(usual.struck).indexOf(usual.key)] ?? '';
  const kind = kindOfRequest(usual.opener, test.shaper);
  const at = requests.indexOf(struck);
  const opener = requests
    .slice(0, at)
    .filter((one) => (rule === 'move' ? one.connection === struck.connection : keysOf(one).includes(key)))
    .findLast(
      (one) =>
        kindOfRequest(one, test.shaper) === kind &&
        commandsOf(one) === commandsOf(usual.opener) &&
        (hasResult(one) || !hasResult(usual.opener)),
    );
  const later = requests.slice(at + 1).filter(wasCarriedOut);
  if (opener === undefined) return 'missed';
  const seen = JUDGES[rule]({ rule, opener, struck, key, test, run, later, usual });
  if (!seen || typeof seen === 'string') return seen;
  const { note, remedy = rule, story = [opener, struck], write } = seen;
  const partner = write === struck ? opener : struck;
  const callers = new Callers(test, run);
  const doubt = callers.exemptionBy((some) => {
    if (story.some((one) => some.isOfTest(one))) return 'own-request';
    // A lock is taken and released by different calls.
    return rule !== 'owner' && some.areApart(write, partner) ? 'separate-calls' : null;
  });
  if (clears(doubt)) return doubt;
  const origin = rule === 'owner' ? callers.framesOf(partner)[0] : callers.commonFrame(write, partner);
  const found = { kind: RULES[rule].harm, doubt: doubt ?? seen.doubt ?? null, remedy, struck, write };
  const placed = { origin, isLocated: run.places !== null, window: { key, partner, story } };
  return { harm: { ...found, ...placed, repeat: undefined, resent: [], client: null }, note };
}

function ifKeyStays(
  key: BinaryString,
  run: TestRun,
  test: BaselineTest,
  seen: WindowHarm,
): WindowHarm | Exemption | null {
  if (run.lifetimes.get(key) !== 'stays') return null;
  return lifetimesLike(test, key).includes('stays') ? 'stays-anyway' : seen;
}

/** Whether the request hands its caller an element that is a whole part of the key, as `7` is of `job:7`. */
function reservesKey(request: RecordedRequest, key: BinaryString): boolean {
  const parts = (text: string): string => `:${text.replaceAll(/[\W_]/g, ':')}:`;
  return (
    request.commands.some(reserves) &&
    hasResult(request) &&
    parts(key).includes(parts(request.answer?.text ?? ''))
  );
}
