/** What an exploration is asked to do, and what it has found, as `--json` prints it. */
import type { CommandMatch } from '../../contracts/faults/command-rule.js';
import type { Exemption, Verdict } from './exemptions.js';

export interface Effect {
  /** As in a fault, such as `error READONLY`. */
  readonly words: readonly string[];
  /** The fault counts a command when it is answered, unless with a refusal. */
  readonly strikesReply: boolean;
  readonly needsWrite: boolean;
  readonly delayMs: number;
  /** Whether only one write of each client library gets it. */
  readonly isOncePerClient?: boolean;
}

/** This effect is no fault of the cluster: it lets two calls of a test run at once. */
export const OVERLAP = 'overlap';

/**
 * One overlap in a test. The lines are those of the two calls, and `number` counts the held call's batches on their shared keys. For
 * example, `overlap 46 47 request 2` holds the call in line 46 before its second such request, and runs the call in line 47. So a name
 * no longer fits once an edit has moved those lines.
 */
export interface OverlapName {
  readonly heldLine: number;
  readonly otherLine: number;
  readonly moment: 'request' | 'reply';
  readonly number: number;
}

/** As `--repeat` takes it. */
export function overlapWords({ heldLine, moment, number, otherLine }: OverlapName): readonly string[] {
  return [OVERLAP, heldLine, otherLine, moment, number].map(String);
}

export type Budget = { readonly faults: number } | { readonly ms: number };

export interface ExploreChoices {
  readonly effects: readonly Effect[];
  /** Null: every write, and with `reads` every read. */
  readonly commands: readonly CommandMatch[] | null;
  readonly reads: boolean;
  readonly budget: Budget | null;
  /** For each test. Null: it follows from the runs without faults. */
  readonly timeLimitMs: number | null;
}

/** A test may take so many times as long as without faults, and this much longer, since clients wait before they reconnect. */
export const TIME_LIMIT = { factor: 3, extraMs: 10_000 };

/** `delayMs` is what the fault adds on purpose. */
export function timeLimitOf(
  usual: { readonly durationMs: number },
  { timeLimitMs }: ExploreChoices,
  delayMs = 0,
): number {
  return timeLimitMs ?? TIME_LIMIT.factor * usual.durationMs + TIME_LIMIT.extraMs + delayMs;
}

/** Worst first. */
export const HARMS = [
  'lost',
  'lock of another owner',
  'applied twice',
  'wrong result',
  'hung',
  'never expires',
  'race',
] as const;
export type HarmKind = (typeof HARMS)[number];

/** What a client library can do by itself that harms any application. */
export const BEHAVIOURS = ['resends', 'stays with a former master', 'has no timeout'] as const;
export type Behaviour = (typeof BEHAVIOURS)[number];

/** `unclear`: it was sent again and changed data again, but runs without faults repeat it too, and not equally often. */
export type AppliedTwice = 'yes' | 'no' | 'unclear';

export interface NamedTest {
  /** Relative to the working directory. */
  readonly file: string;
  readonly name: string;
}

export interface Frame {
  /** Relative to the working directory. */
  readonly file: string;
  readonly line: number;
  /** Empty if it is unknown. */
  readonly function: string;
}

export interface Subject {
  /** Null if the whole command counts as one test, and for a script beside the runners. */
  readonly test: NamedTest | null;
  /** The command with the shape of its keys, such as `SET order:*`. */
  readonly request: string;
  /** The first comment or line of a script; null for other commands. */
  readonly title: string | null;
  readonly isWrite: boolean;
  readonly effect: string;
}

export interface RunSummary {
  /** Null if conclave has cut the tests short. Exit codes that it has imposed on runners do not count. */
  readonly exitCode: number | null;
  readonly durationMs: number;
  /** How many the bodies of the tests sent. */
  readonly commands: number;
  /** The file with the output of the command. */
  readonly output: string;
}

/** One fault in one test. The duration and the commands are those of the test. */
export interface Attempt extends Subject, RunSummary {
  readonly outcome: 'failed' | 'hung' | 'passed' | 'never struck';
  /** It is null if the fault did not strike what it was meant for. */
  readonly verdict: Verdict | null;
  /** The rule that has cleared a harm, or left it undecided. */
  readonly exemption: Exemption | null;
  /** Whether the fault struck any request. If it struck another one than intended, `note` says so. */
  readonly struck: boolean;
  readonly appliedTwice: AppliedTwice;
  /** The test failed only because the injected error reached it. */
  readonly passedOnError: boolean;
  /** Why the test failed; null if it passed. */
  readonly message: string | null;
  readonly note: string | null;
  /** As typed after `conclave fault`. */
  readonly fault: string;
  /** The command line that repeats it, with that test alone. */
  readonly repeat: string;
}

/** What findings of one cause have in common, and the keys that it was seen with. */
export interface Cause {
  readonly harm: HarmKind | typeof HALF_DONE;
  /** Such as `SET NX` or `MULTI HSET RPUSH`. */
  readonly commands: string;
  /** Patterns, as in KEYS. */
  readonly keys: readonly string[];
  /** An entry without it holds for every place. It has no line, so that it survives edits of the file. */
  readonly sentFrom?: Pick<Frame, 'file' | 'function'> | undefined;
  /** An entry with the name of a rule covers only what that rule leaves undecided. */
  readonly undecided?: string | undefined;
}

export interface TracedRequest {
  /** Connections are numbered from 1, in the order in which the trace shows them. */
  readonly connection: number;
  readonly request: string;
  /** What the server answered, even if the client never got that. Null: nothing. */
  readonly reply: string | null;
  readonly isStruck: boolean;
  /** In a race, this is 1 or 2: the call that sent it. */
  readonly call: number | null;
  readonly place: Frame | null;
}

export interface DataChange {
  /** The shape of a key, followed by a field or member if only that differs. */
  readonly key: string;
  readonly withFault: string;
  readonly withoutFault: string;
}

/** A statement of a test. */
interface TestStatement extends Pick<Frame, 'file' | 'line'> {
  readonly text: string;
}

export interface OverlapEvidence {
  /** The two calls, in the order of the test. */
  readonly calls: readonly TestStatement[];
  /** What the overlap and the two serial orders give, where they differ. Without a statement, it concerns the whole test. */
  readonly seen: readonly {
    readonly statement: TestStatement | null;
    readonly overlapped: string;
    readonly inOrder: string;
    readonly reversed: string;
  }[];
}

/** From the run of one test alone. */
export interface Evidence extends Subject, Pick<Attempt, 'fault' | 'message' | 'note' | 'output' | 'repeat'> {
  /** The client library, if it is known. */
  readonly library: string | null;
  /** The line that sent the request, and the frames of the project above it. The list is empty if they are unknown. */
  readonly place: readonly Frame[];
  /** Likewise, where a test that hung was waiting. */
  readonly waitsAt: readonly Frame[];
  readonly trace: readonly TracedRequest[];
  /** At the end of the test's body; null if the data could not be read or compared. */
  readonly changes: readonly DataChange[] | null;
  /** Only for the effect `overlap`. */
  readonly overlap?: OverlapEvidence;
  readonly remedy: string;
}

export interface ClientFinding extends Pick<Evidence, 'remedy' | 'repeat'> {
  readonly behaviour: Behaviour;
  /** The client libraries that did this, as far as their names are known. */
  readonly libraries: readonly string[];
  readonly writes: readonly {
    readonly request: string;
    readonly harm: HarmKind;
    readonly place: Frame | null;
  }[];
}

export interface Finding extends Pick<Cause, 'commands' | 'keys'>, Evidence {
  readonly harm: HarmKind;
  /** The other tests that showed this cause. They were not run alone. */
  readonly otherTests: readonly NamedTest[];
  /** All harms that this cause has done, beginning with `harm`. */
  readonly harms: readonly HarmKind[];
  /** This is empty unless the cause is the client library. The other fields then describe its worst case. */
  readonly client: readonly ClientFinding[];
  /** These entries in the file of accepted findings would cover it. */
  readonly toAccept: readonly Cause[];
  /** The further flaws of the same line, which need remedies of their own. One that is undecided has the name of its rule. */
  readonly also: readonly (Finding & { readonly exemption: Exemption | null })[];
}

/** A cause whose harm only a guess would clear. */
export interface Undecided extends Finding {
  /** The function and its file, or else the commands or what the client does. */
  readonly cause: string;
  readonly exemption: Exemption;
  /** The sentence of that rule. */
  readonly reason: string;
}

/** A function that a fault has stopped between two writes. It is no harm, because only its author knows whether it matters. */
export interface HalfDone extends Pick<Attempt, 'effect' | 'fault' | 'repeat' | 'test'> {
  readonly place: Frame | null;
  /** What was left, in a sentence. */
  readonly left: string;
  readonly toAccept: readonly Cause[];
}

export const HALF_DONE = 'half done';

export interface AcceptedCause extends Cause {
  readonly reason: string;
}

export interface SetAsideTest {
  readonly test: NamedTest;
  readonly reason:
    | 'fails without faults'
    | 'varies without faults'
    | 'ran only once'
    | 'fails alone'
    | 'does not run alone';
  readonly message: string | null;
}

export interface Untried extends Subject {
  readonly reason: 'budget' | 'interrupted' | 'not chosen' | 'error';
}

/** A part of the command that no fault can reach. */
export interface Gap {
  readonly test: NamedTest | null;
  /** They are named like `request` in `Subject`. The list is empty if they are unknown. */
  readonly writes: readonly string[];
  readonly reason: string;
}

export interface Exploration {
  /** `empty`: no fault struck, so the runs show nothing. */
  readonly verdict: 'passed' | 'failed' | 'fails without faults' | 'empty' | 'interrupted';
  /** False if a test, a write or a fault was left out, or a harm could not be checked. Sampling does not count. */
  readonly isComplete: boolean;
  /** What has ended it early, apart from a budget. */
  readonly stoppedBy: 'interrupted' | 'error' | null;
  /** One for each cause that is not accepted, worst first. */
  readonly findings: readonly Finding[];
  /** One for each undecided cause that is not accepted. They affect neither `verdict` nor `isComplete`. */
  readonly undecided: readonly Undecided[];
  /** One for each function that is not accepted. They affect neither `verdict` nor `isComplete`. */
  readonly halfDone: readonly HalfDone[];
  /** What looked like a finding once, but did not come back when the test ran alone, or was interrupted before that. */
  readonly unconfirmed: readonly Attempt[];
  /** The entries of the file of accepted findings that were seen. */
  readonly accepted: readonly AcceptedCause[];
  /**
   * The other entries, unless faults are left to try. Such an entry may still be needed: conclave does not control the application's
   * timers and threads, so a finding that depends on their order can come and go.
   */
  readonly unusedAccepted: readonly AcceptedCause[];
  /** Those whose adapters reported tests. Without one, the whole command counts as one test. */
  readonly runners: readonly string[];
  /** How many passed without faults, and in how many of them a fault struck. */
  readonly tests: number;
  readonly testsStruck: number;
  readonly setAside: readonly SetAsideTest[];
  /** The run without faults; null if it was interrupted. */
  readonly firstRun: RunSummary | null;
  /** A second one without faults, which shows what varies. */
  readonly controlRun: RunSummary | null;
  readonly writes: number;
  /** Null if no reads were chosen. */
  readonly reads: number | null;
  /** Only with the effect `overlap`: the pairs of calls that share a key, and the tests that have one. */
  readonly overlaps?: { readonly pairs: number; readonly tests: number };
  readonly faultsStruck: number;
  /** How many were left out because their result was already known from others. */
  readonly faultsSkipped: number;
  readonly runs: readonly Attempt[];
  readonly untried: readonly Untried[];
  readonly notCovered: readonly Gap[];
  /** What the bounds of planning have left out, such as the middle of a loop. The report can still be complete. */
  readonly omissions: readonly string[];
  readonly warnings: readonly string[];
  /** That of the slowest test. */
  readonly timeLimitMs: number | null;
  /** The median of what a run with faults took beyond the time of the command; null without such runs. */
  readonly overheadMs: number | null;
  /** It has the output of each run. */
  readonly folder: string;
}

export function passes(
  { halfDone, isComplete, undecided, verdict }: Exploration,
  isStrict: boolean,
  isAtomic = false,
): boolean {
  const isDoubtful = !isComplete || undecided.length > 0;
  return verdict === 'passed' && !(isStrict && isDoubtful) && !(isAtomic && halfDone.length > 0);
}

/** Equal for the lines of one function. A line stands for a function that has no name. */
export function functionOf(frame: Frame): string {
  return `${frame.file} ${frame.function || frame.line}`;
}

export function hasFailed({ outcome }: Attempt): boolean {
  return outcome === 'failed' || outcome === 'hung';
}

export function hasMissed({ outcome, struck }: Attempt): boolean {
  return !struck || outcome === 'never struck';
}

/** As `--test` takes it. */
export function testText({ file, name }: NamedTest): string {
  return `${file}::${name}`;
}
