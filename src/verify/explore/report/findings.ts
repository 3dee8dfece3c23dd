/**
 * Sorts the harms that faults have done into one entry for each cause. A cause is a line of the application, or its commands if the line is
 * unknown. Each flaw of a line is confirmed and accepted by itself. All that the client library does by itself is one entry,
 * which comes last.
 */
import type { RecordedRequest } from '../../../contracts/recording/recording.js';
import { EXEMPTIONS } from '../exemptions.js';
import type { Frame } from '../exploration.js';
import {
  type AcceptedCause,
  BEHAVIOURS,
  type Behaviour,
  type Cause,
  type ClientFinding,
  type Exploration,
  type Finding,
  functionOf,
  HARMS,
  type Undecided,
} from '../exploration.js';
import { type Harm, REMEDIES } from '../judge/harm.js';
import type { Harmful } from '../judge/judge.js';
import { keyPatternOf } from '../plan/filters.js';
import { commandsOf, describeRequest, groupBy, mainKeyOf, wasCarriedOut } from '../requests.js';
import {
  ANY_WRITE,
  CLIENT,
  covers,
  entriesFor,
  type Instance,
  keysOf,
  nameOf,
  placeOf,
} from './acceptance.js';
import { evidenceOf } from './evidence.js';

/** If so many different commands are sent again unchanged, that is a habit of the client, and not a retry around one call. */
const RESENT_COMMANDS_MIN = 3;

/** The harms that one remedy would end. `shown` is the worst that was confirmed. */
interface Flaw {
  readonly harms: readonly Harmful[];
  readonly shown: Harmful;
  readonly finding: Finding;
}

export class Findings {
  private readonly seen: Harmful[] = [];
  /** The commands that are known to be applied twice. */
  private readonly repeated = new Set<string>();
  private readonly confirmed: Harmful[] = [];
  /** By `twinOf`: the line that stands in if that of a harm is unknown. */
  private readonly origins = new Map<string, Frame>();

  /** The `assumed` entries count as seen, because their faults are not tried. */
  constructor(
    private readonly accepted: readonly AcceptedCause[],
    private readonly assumed: readonly AcceptedCause[] = [],
  ) {}

  get count(): number {
    return new Set(
      this.confirmed.filter((one) => !one.harm.doubt && !this.isAccepted(one)).map((one) => this.lineOf(one)),
    ).size;
  }

  isAccepted(judged: Harmful): boolean {
    return this.acceptedFor(judged).length > 0;
  }

  /**
   * Whether it is accepted, or no worse than a confirmed one of its cause, so that its test need not run alone. With `trustsHabit`, a client
   * that has resent one write is taken to have resent this one too.
   */
  isKnown(judged: Harmful, trustsHabit = false): boolean {
    const behaviour = this.behaviourOf(judged);
    if (behaviour !== null && judged.harm.client === 'may have resent' && !trustsHabit) return false;
    const alike = this.confirmedLike(judged).filter((one) => this.behaviourOf(one) === behaviour);
    const { doubt, isLocated, kind, window } = judged.harm;
    // The same requests may come from another function, or from the test itself.
    if (window && !isLocated && this.originOf(judged) !== undefined) return false;
    const isAsBad = (one: Harmful): boolean =>
      window ? one.harm.kind === kind : doubt !== null || worstFirst(one, judged) <= 0;
    return this.isAccepted(judged) || alike.some(isAsBad);
  }

  /** It must be known, or be of a test that ran alone. Returns its finding if that is new. */
  add(judged: Harmful): Finding | null {
    const { client, doubt, kind, origin, write } = judged.harm;
    const isOfLine = (one: Harmful): boolean =>
      !one.harm.doubt && !this.isAccepted(one) && this.lineOf(one) === this.lineOf(judged);
    const isNew = !doubt && !this.isAccepted(judged) && !this.confirmed.some(isOfLine);
    this.seen.push(judged);
    if (kind === 'applied twice' && !doubt) this.repeated.add(commandsOf(write));
    const twin = this.twinOf(judged);
    if (origin !== undefined && client === null && !this.origins.has(twin)) this.origins.set(twin, origin);
    if (judged.control !== null) this.confirmed.push(judged);
    return isNew ? this.findingOf([judged]) : null;
  }

  report(): Pick<Exploration, 'accepted' | 'findings' | 'undecided' | 'unusedAccepted'> {
    const used = new Set([...this.assumed, ...this.seen.flatMap((one) => this.acceptedFor(one))]);
    const open = this.seen.filter((one) => !this.isAccepted(one));
    const rankOf = ({ client, harm, message }: Finding): number =>
      client.length > 0 ? 2 * HARMS.length : 2 * HARMS.indexOf(harm) + Number(message === null);
    const byFlaw = (all: readonly Harmful[]): Flaw[] =>
      [...groupBy(all, (one) => this.flawNameOf(one)).values()].flatMap((harms) => {
        const [shown, finding] = [worstConfirmed(harms), this.findingOf(harms)];
        return shown && finding ? { harms, shown, finding } : [];
      });
    const proven = byFlaw(open.filter(({ harm }) => !harm.doubt)).sort(
      (one, other) => rankOf(one.finding) - rankOf(other.finding),
    );
    // Another test may have decided the cause.
    const decided = proven.flatMap(({ finding }) => finding.toAccept);
    const isDecided = (one: Harmful): boolean => decided.some((entry) => covers(entry, this.instanceOf(one)));
    const doubted = byFlaw(open.filter(({ harm }) => harm.doubt))
      .filter(({ harms }) => !harms.every(isDecided))
      .sort((one, other) => (this.flawNameOf(one.shown) < this.flawNameOf(other.shown) ? -1 : 1));
    const lines = groupBy(proven, ({ shown }) => this.lineOf(shown));
    const apart: Flaw[] = [];
    for (const flaw of doubted) {
      const rest = flaw.harms.filter((one) => !lines.has(this.lineOf(one)));
      const [elsewhere, shown] = [this.findingOf(rest), worstConfirmed(rest)];
      if (elsewhere && shown)
        apart.push({ ...flaw, shown, finding: { ...elsewhere, toAccept: flaw.finding.toAccept } });
      else lines.get(this.lineOf(flaw.shown))?.push(flaw);
    }
    return {
      findings: [...lines.values()].map(entryOf),
      undecided: [...groupBy(apart, ({ shown }) => this.undecidedCauseOf(shown))].flatMap(undecidedOf),
      accepted: this.accepted.filter((entry) => used.has(entry)),
      unusedAccepted: this.accepted.filter((entry) => !used.has(entry)),
    };
  }

  private confirmedLike(judged: Harmful): readonly Harmful[] {
    const name = this.flawNameOf(judged);
    return this.confirmed.filter((one) => !this.isAccepted(one) && this.flawNameOf(one) === name);
  }

  /** Returns a name that is equal for the harms of one entry. */
  private lineOf(judged: Harmful): string {
    const origin = this.behaviourOf(judged) === null ? this.originOf(judged) : undefined;
    if (origin === undefined) return this.siteOf(judged);
    const [top = origin] = judged.run.places?.calls.get(judged.harm.write)?.frames ?? [];
    // The function that opens a window may reach the same write of a helper from several of its lines.
    const isOfHelper =
      judged.harm.window !== undefined &&
      judged.harm.remedy !== 'owner' &&
      functionOf(top) !== functionOf(origin);
    return isOfHelper ? `${top.file}:${top.line} ${functionOf(origin)}` : `${origin.file}:${origin.line}`;
  }

  /** Returns a name that is equal for the harms of one flaw. Each harm of a window has its own story and remedy. */
  private flawNameOf(judged: Harmful): string {
    const { doubt, kind, window } = judged.harm;
    return `${this.siteOf(judged)}${window && !doubt ? ` ${kind}` : ''}`;
  }

  /** Like `flawNameOf`, but equal for all harms of a window. */
  private siteOf(judged: Harmful): string {
    const { doubt, window, write } = judged.harm;
    if (doubt) return `${doubt} ${this.undecidedCauseOf(judged)}`;
    if (this.behaviourOf(judged) !== null) return CLIENT;
    const { commands, keys } = this.causeOf(judged);
    const origin = this.originOf(judged);
    if (origin === undefined) return `${flawOf(judged)} ${window ? keys : commands}`;
    // One line of a wrapper sends many commands, whereas one transaction has different commands from time to time.
    const isOneCause = window || write.isTransaction || flawOf(judged) === 'script';
    return `${origin.file}:${origin.line} ${flawOf(judged)} ${isOneCause ? '' : commands}`;
  }

  private undecidedCauseOf(judged: Harmful): string {
    const { behaviour, cause } = this.instanceOf(judged);
    return behaviour === null ? placeOf(cause) || cause.commands : `${CLIENT} ${behaviour}`;
  }

  /** Returns a name that is equal for harms that only their places could tell apart. */
  private twinOf(judged: Harmful): string {
    const { commands, keys } = this.causeOf(judged);
    return `${flawOf(judged)} ${commands} ${keys}`;
  }

  private originOf(judged: Harmful): Frame | undefined {
    return judged.harm.origin ?? this.origins.get(this.twinOf(judged));
  }

  private behaviourOf({ harm: { client, write } }: Harmful): Behaviour | null {
    if (client !== 'may have resent') return client;
    const alike = this.confirmed.map(({ harm }) => harm).filter((one) => one.write.client === write.client);
    const hasResent = this.seen.some(
      ({ harm }) => harm.client === 'resends' && harm.write.client === write.client,
    );
    const commands = new Set(alike.flatMap((one) => (one.client === client ? commandsOf(one.write) : [])));
    return commands.size >= RESENT_COMMANDS_MIN || hasResent ? 'resends' : null;
  }

  private findingOf(all: readonly Harmful[]): Finding | null {
    const shown = worstConfirmed(all);
    if (shown === undefined) return null;
    const others = new Set(
      all.flatMap(({ fault }) => (fault.test === shown.fault.test ? [] : (fault.test.named ?? []))),
    );
    const causes = all.toSorted(worstFirst).map((one) => this.causeOf(one));
    const cause = this.causeOf(shown);
    const keys = keysOf(causes.filter((one) => nameOf(one) === nameOf(cause)));
    const client = BEHAVIOURS.flatMap((behaviour) =>
      clientFindingOf(
        behaviour,
        all.filter((one) => this.behaviourOf(one) === behaviour),
      ),
    );
    const toAccept = entriesFor(all.map((one) => this.instanceOf(one)));
    const harms = [...new Set([cause, ...causes].map(({ harm }) => harm))];
    const otherTests = [...others];
    return { ...cause, harms, keys, ...evidenceOf(shown), otherTests, client, toAccept, also: [] };
  }

  private causeOf({ harm, fault }: Harmful): Cause & Pick<Finding, 'harm'> {
    if (harm.remedy === 'reconnect' || harm.remedy === 'timeout')
      return { harm: harm.kind, commands: `${ANY_WRITE} (${fault.effect.words[0]})`, keys: ['*'] };
    if (harm.remedy === 'reopen')
      return { harm: harm.kind, commands: `${ANY_WRITE} (closed connection)`, keys: ['*'] };
    const repeated = this.repeatedIn(harm);
    return {
      harm: repeated === undefined ? harm.kind : 'applied twice',
      commands: commandsOf(repeated ?? harm.write),
      keys: [keyPatternOf(repeated ?? harm.write, fault.test.shaper)],
    };
  }

  /** A test that fails early sends too few requests to prove a retry. But another test may have proved it for the same commands. */
  private repeatedIn({ kind, resent, write }: Harm): RecordedRequest | undefined {
    return kind === 'applied twice' ? write : resent.find((one) => this.repeated.has(commandsOf(one)));
  }

  private acceptedFor(judged: Harmful): readonly AcceptedCause[] {
    if (this.accepted.length === 0) return [];
    const instance = this.instanceOf(judged);
    return this.accepted.filter((entry) => covers(entry, instance));
  }

  private instanceOf(judged: Harmful): Instance {
    const { harm } = judged;
    const cause = this.causeOf(judged);
    const origin = cause.commands.startsWith(ANY_WRITE) ? undefined : this.originOf(judged);
    return {
      cause: {
        ...cause,
        ...(origin && { sentFrom: { file: origin.file, function: origin.function } }),
        ...(harm.doubt && { undecided: harm.doubt }),
      },
      key: mainKeyOf(this.repeatedIn(harm) ?? harm.write),
      behaviour: this.behaviourOf(judged),
      isRepeat: flawOf(judged) === 'repeat',
      isForgotten: flawOf(judged) === 'script',
    };
  }
}

/** The first flaw of a line describes its entry, and the others follow in `also`. */
function entryOf([first, ...others]: readonly [Flaw, ...Flaw[]]): Finding {
  const all = [first, ...others].map(({ finding }) => finding);
  // What is undecided adds neither a harm nor a test to a finding.
  const alike = [first, ...others].filter(({ shown }) => !shown.harm.doubt === !first.shown.harm.doubt);
  const tests = new Set(alike.flatMap(({ harms }) => harms.flatMap(({ fault }) => fault.test.named ?? [])));
  return {
    ...first.finding,
    harms: [...new Set(alike.flatMap(({ finding }) => finding.harms))],
    otherTests: [...tests].filter((test) => test !== first.shown.fault.test.named),
    toAccept: [
      ...groupBy(
        all.flatMap(({ toAccept }) => toAccept),
        (one) => JSON.stringify(one),
      ).values(),
    ].map(([one]) => one),
    also: others.map(({ finding, shown }) => ({ ...finding, exemption: shown.harm.doubt })),
  };
}

function undecidedOf([cause, flaws]: readonly [string, readonly [Flaw, ...Flaw[]]]): Undecided[] {
  const exemption = flaws[0].shown.harm.doubt;
  return exemption ? [{ cause, exemption, reason: EXEMPTIONS[exemption].sentence, ...entryOf(flaws) }] : [];
}

/**
 * One line can have separate flaws: it takes an unguarded lock, it is not atomic, it never loads a script again, its repeat does harm, or its
 * error is mishandled.
 */
function flawOf({ harm }: Harmful): 'lock' | 'window' | 'script' | 'repeat' | 'error' {
  if (harm.window) return harm.remedy === 'owner' ? 'lock' : 'window';
  if (harm.remedy === 'script') return 'script';
  // An element is gone with its reply, whether or not the worker asks again before the test ends.
  return harm.remedy === 'reserve' || (harm.repeat && wasCarriedOut(harm.write)) ? 'repeat' : 'error';
}

function clientFindingOf(behaviour: Behaviour, all: readonly Harmful[]): ClientFinding[] {
  const shown = worstConfirmed(all);
  if (shown === undefined) return [];
  const byRequest = groupBy(all.toSorted(worstFirst), ({ harm, fault }) =>
    describeRequest(harm.write, fault.test.shaper),
  );
  const writes = [...byRequest].map(([request, [{ harm }]]) => ({
    request,
    harm: harm.kind,
    place: harm.origin ?? null,
  }));
  return [
    {
      behaviour,
      libraries: librariesOf(all),
      writes,
      remedy: REMEDIES[behaviour === 'resends' ? 'resend' : shown.harm.remedy],
      repeat: shown.repeat,
    },
  ];
}

/** Only a test that ran alone has places. For the others, the name that their connection gave itself stands in, without its details. */
function librariesOf(all: readonly Harmful[]): readonly string[] {
  const names = [...groupBy(all, ({ harm }) => harm.write.client)].flatMap(([announced, harms]) => {
    const placed = harms.flatMap(({ harm, run }) => run.places?.calls.get(harm.write)?.client ?? []);
    return placed.length > 0 ? placed : announced.replace(/\(.*/s, '') || [];
  });
  return [...new Set(names)].sort();
}

function worstConfirmed(all: readonly Harmful[]): Harmful | undefined {
  return all.toSorted(worstFirst).find(({ control }) => control !== null);
}

/** Of equal harms, one that made its test fail tells more. */
export function worstFirst(one: Harmful, other: Harmful): number {
  const rankOf = ({ attempt, harm }: Harmful): number =>
    2 * HARMS.indexOf(harm.kind) + Number(attempt.outcome !== 'failed');
  return rankOf(one) - rankOf(other);
}
