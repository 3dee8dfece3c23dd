/**
 * Sorts the damage that faults have done into one entry for each cause. A cause is a line of the application, or its commands if the line is
 * unknown. All that the client library does by itself is one entry, which comes last.
 */
import type { RecordedRequest } from '../../../contracts/recording/recording.js';
import {
  type AcceptedCause,
  type Attempt,
  BEHAVIOURS,
  type Behaviour,
  type Cause,
  type ClientFinding,
  type Evidence,
  type Exploration,
  type Finding,
  HARMS,
  type Undecided,
} from '../exploration.js';
import { type Damage, REMEDIES } from '../judging/damage.js';
import { EXEMPTIONS } from '../judging/exemptions.js';
import type { Step } from '../planning/steps.js';
import { keyPatternOf } from '../planning/targets.js';
import { commandsOf, describeRequest, groupBy, mainKeyOf, wasCarriedOut } from '../requests.js';
import type { Frame } from '../running/places.js';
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

export interface Sighting {
  readonly step: Step;
  readonly damage: Damage;
  readonly attempt: Attempt;
  /** It is there only if the test ran alone. */
  readonly evidence?: Evidence;
}

/** If so many different commands are sent again unchanged, that is a habit of the client, and not a retry around one call. */
const RESENT_COMMANDS_MIN = 3;

export class Findings {
  private readonly sightings: Sighting[] = [];
  /** The commands that are known to be applied twice. */
  private readonly repeated = new Set<string>();
  private readonly confirmed: Sighting[] = [];
  /** By `twinOf`: the line that stands in if that of a sighting is unknown. */
  private readonly origins = new Map<string, Frame>();

  /** The `assumed` entries count as seen, because their faults are not tried. */
  constructor(
    private readonly accepted: readonly AcceptedCause[],
    private readonly assumed: readonly AcceptedCause[] = [],
  ) {}

  get count(): number {
    return new Set(
      this.confirmed
        .filter((one) => !one.damage.doubt && !this.isAccepted(one))
        .map((one) => this.entryOf(one)),
    ).size;
  }

  isAccepted(sighting: Sighting): boolean {
    return this.acceptedFor(sighting).length > 0;
  }

  /**
   * Whether it is accepted, or no worse than a confirmed one of its cause, so that its test need not run alone. With `trustsHabit`, a client
   * that has resent one write is taken to have resent this one too.
   */
  isKnown(sighting: Sighting, trustsHabit = false): boolean {
    const behaviour = this.behaviourOf(sighting);
    if (behaviour !== null && sighting.damage.client === 'may have resent' && !trustsHabit) return false;
    const alike = this.confirmedLike(sighting).filter((one) => this.behaviourOf(one) === behaviour);
    const { doubt, harm, isLocated, window } = sighting.damage;
    // The same requests may come from another function, or from the test itself.
    if (window && !isLocated && this.originOf(sighting) !== undefined) return false;
    const isAsBad = (one: Sighting): boolean =>
      window ? one.damage.harm === harm : doubt !== null || worstFirst(one, sighting) <= 0;
    return this.isAccepted(sighting) || alike.some(isAsBad);
  }

  /** The sighting must be known or have evidence. Returns its finding if that is new. */
  add(sighting: Sighting): Finding | null {
    const { client, doubt, harm, origin, write } = sighting.damage;
    const isNew = !doubt && !this.isAccepted(sighting) && this.confirmedLike(sighting).length === 0;
    this.sightings.push(sighting);
    if (harm === 'applied twice' && !doubt) this.repeated.add(commandsOf(write));
    const twin = this.twinOf(sighting);
    if (origin !== undefined && client === null && !this.origins.has(twin)) this.origins.set(twin, origin);
    if (sighting.evidence !== undefined) this.confirmed.push(sighting);
    return isNew ? this.findingOf([sighting]) : null;
  }

  report(): Pick<Exploration, 'accepted' | 'findings' | 'undecided' | 'unusedAccepted'> {
    const used = new Set([...this.assumed, ...this.sightings.flatMap((one) => this.acceptedFor(one))]);
    const open = this.sightings.filter((one) => !this.isAccepted(one));
    const rankOf = ({ client, harm, message }: Finding): number =>
      client.length > 0 ? 2 * HARMS.length : 2 * HARMS.indexOf(harm) + Number(message === null);
    const byEntry = (all: readonly Sighting[]): Sighting[][] => [
      ...groupBy(all, (one) => this.entryOf(one)).values(),
    ];
    const findings = byEntry(open.filter(({ damage }) => !damage.doubt))
      .flatMap((all) => this.findingOf(all) ?? [])
      .sort((one, other) => rankOf(one) - rankOf(other));
    // Another test may have decided the cause.
    const decided = findings.flatMap(({ toAccept }) => toAccept);
    const isDecided = (one: Sighting): boolean =>
      decided.some((entry) => covers(entry, this.instanceOf(one)));
    return {
      findings,
      undecided: byEntry(open.filter(({ damage }) => damage.doubt))
        .flatMap((all) => (all.every(isDecided) ? [] : this.undecidedOf(all)))
        .sort((one, other) => (one.exemption + one.cause < other.exemption + other.cause ? -1 : 1)),
      accepted: this.accepted.filter((entry) => used.has(entry)),
      unusedAccepted: this.accepted.filter((entry) => !used.has(entry)),
    };
  }

  private confirmedLike(sighting: Sighting): readonly Sighting[] {
    const entry = this.entryOf(sighting);
    return this.confirmed.filter((one) => !this.isAccepted(one) && this.entryOf(one) === entry);
  }

  /** Returns a name that is equal for the sightings of one entry. */
  private entryOf(sighting: Sighting): string {
    const { doubt, window, write } = sighting.damage;
    if (doubt) return `${doubt} ${this.undecidedCauseOf(sighting)}`;
    if (this.behaviourOf(sighting) !== null) return CLIENT;
    const { commands, keys } = this.causeOf(sighting);
    const origin = this.originOf(sighting);
    if (origin === undefined) return `${flawOf(sighting)} ${window ? keys : commands}`;
    // One line of a wrapper sends many commands, whereas one transaction has different commands from time to time.
    const isOneCause = window || write.isTransaction || flawOf(sighting) === 'script';
    return `${origin.file}:${origin.line} ${flawOf(sighting)} ${isOneCause ? '' : commands}`;
  }

  private undecidedCauseOf(sighting: Sighting): string {
    const { behaviour, cause } = this.instanceOf(sighting);
    return behaviour === null ? placeOf(cause) || cause.commands : `${CLIENT} ${behaviour}`;
  }

  /** Returns a name that is equal for sightings that only their places could tell apart. */
  private twinOf(sighting: Sighting): string {
    const { commands, keys } = this.causeOf(sighting);
    return `${flawOf(sighting)} ${commands} ${keys}`;
  }

  private originOf(sighting: Sighting): Frame | undefined {
    return sighting.damage.origin ?? this.origins.get(this.twinOf(sighting));
  }

  private behaviourOf({ damage: { client, write } }: Sighting): Behaviour | null {
    if (client !== 'may have resent') return client;
    const alike = this.confirmed
      .map(({ damage }) => damage)
      .filter((one) => one.write.client === write.client);
    const hasResent = this.sightings.some(
      ({ damage }) => damage.client === 'resends' && damage.write.client === write.client,
    );
    const commands = new Set(alike.flatMap((one) => (one.client === client ? commandsOf(one.write) : [])));
    return commands.size >= RESENT_COMMANDS_MIN || hasResent ? 'resends' : null;
  }

  private findingOf(all: readonly Sighting[]): Finding | null {
    const shown = worstConfirmed(all);
    if (shown?.evidence === undefined) return null;
    const others = new Set(
      all.flatMap(({ step }) => (step.test === shown.step.test ? [] : (step.test.named ?? []))),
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
    return { ...cause, harms, keys, ...shown.evidence, otherTests: [...others], client, toAccept };
  }

  private undecidedOf(all: readonly Sighting[]): Undecided[] {
    const [finding, [first]] = [this.findingOf(all), all];
    if (finding === null || !first?.damage.doubt) return [];
    const exemption = first.damage.doubt;
    return [
      { cause: this.undecidedCauseOf(first), exemption, reason: EXEMPTIONS[exemption].sentence, ...finding },
    ];
  }

  private causeOf({ damage, step }: Sighting): Cause {
    if (damage.remedy === 'reconnect' || damage.remedy === 'timeout')
      return { harm: damage.harm, commands: `${ANY_WRITE} (${step.effect.words[0]})`, keys: ['*'] };
    const repeated = this.repeatedIn(damage);
    return {
      harm: repeated === undefined ? damage.harm : 'applied twice',
      commands: commandsOf(repeated ?? damage.write),
      keys: [keyPatternOf(repeated ?? damage.write, step.test.shaper)],
    };
  }

  /** A test that fails early sends too few requests to prove a retry. But another test may have proved it for the same commands. */
  private repeatedIn({ harm, resent, write }: Damage): RecordedRequest | undefined {
    return harm === 'applied twice' ? write : resent.find((one) => this.repeated.has(commandsOf(one)));
  }

  private acceptedFor(sighting: Sighting): readonly AcceptedCause[] {
    if (this.accepted.length === 0) return [];
    const instance = this.instanceOf(sighting);
    return this.accepted.filter((entry) => covers(entry, instance));
  }

  private instanceOf(sighting: Sighting): Instance {
    const { damage } = sighting;
    const cause = this.causeOf(sighting);
    const origin = cause.commands.startsWith(ANY_WRITE) ? undefined : this.originOf(sighting);
    return {
      cause: {
        ...cause,
        ...(origin && { sentFrom: { file: origin.file, function: origin.function } }),
        ...(damage.doubt && { undecided: damage.doubt }),
      },
      key: mainKeyOf(this.repeatedIn(damage) ?? damage.write),
      behaviour: this.behaviourOf(sighting),
      isRepeat: flawOf(sighting) === 'repeat',
      isForgotten: flawOf(sighting) === 'script',
    };
  }
}

/**
 * One line can have separate flaws: it takes an unguarded lock, it is not atomic, it never loads a script again, its repeat does harm, or its
 * error is mishandled.
 */
function flawOf({ damage }: Sighting): 'lock' | 'window' | 'script' | 'repeat' | 'error' {
  if (damage.window) return damage.remedy === 'owner' ? 'lock' : 'window';
  if (damage.remedy === 'script') return 'script';
  // An element is gone with its reply, whether or not the worker asks again before the test ends.
  return damage.remedy === 'reserve' || (damage.repeat && wasCarriedOut(damage.write)) ? 'repeat' : 'error';
}

function clientFindingOf(behaviour: Behaviour, all: readonly Sighting[]): ClientFinding[] {
  const evidence = worstConfirmed(all)?.evidence;
  if (evidence === undefined) return [];
  const byRequest = groupBy(all.toSorted(worstFirst), ({ damage, step }) =>
    describeRequest(damage.write, step.test.shaper),
  );
  const writes = [...byRequest].map(([request, [{ damage }]]) => ({
    request,
    harm: damage.harm,
    place: damage.origin ?? null,
  }));
  return [
    {
      behaviour,
      writes,
      remedy: behaviour === 'resends' ? REMEDIES.resend : evidence.remedy,
      repeat: evidence.repeat,
    },
  ];
}

function worstConfirmed(all: readonly Sighting[]): Sighting | undefined {
  return all.toSorted(worstFirst).find(({ evidence }) => evidence !== undefined);
}

/** Of equal harms, one that made its test fail tells more. */
export function worstFirst(one: Sighting, other: Sighting): number {
  const rankOf = ({ attempt, damage }: Sighting): number =>
    2 * HARMS.indexOf(damage.harm) + Number(attempt.outcome !== 'failed');
  return rankOf(one) - rankOf(other);
}
