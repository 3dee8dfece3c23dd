/**
 * Sorts the damage that faults have done into one entry for each cause. A cause is a line of the application, or its commands if the line is
 * unknown. All that the client library does by itself is one entry, which comes last.
 */
import { compileGlob } from '../../../base/resp/glob.js';
import { patternBytes } from '../../../contracts/faults/command-rule.js';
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
} from '../exploration.js';
import { type Damage, REMEDIES } from '../judging/damage.js';
import type { Step } from '../planning/steps.js';
import { keyPatternOf } from '../planning/targets.js';
import { commandsOf, describeRequest, groupBy, mainKeyOf, wasCarriedOut } from '../requests.js';

export interface Sighting {
  readonly step: Step;
  readonly damage: Damage;
  readonly attempt: Attempt;
  /** It is there only if the test ran alone. */
  readonly evidence?: Evidence;
}

const ANY_WRITE = 'any write';
const CLIENT = 'the client';
/** If so many different commands are sent again unchanged, that is a habit of the client, and not a retry around one call. */
const RESENT_COMMANDS_MIN = 3;

export class Findings {
  private readonly sightings: Sighting[] = [];
  /** The commands that are known to be applied twice. */
  private readonly repeated = new Set<string>();
  private readonly confirmed: Sighting[] = [];

  constructor(private readonly accepted: readonly AcceptedCause[]) {}

  get count(): number {
    return new Set(this.confirmed.filter((one) => !this.isAccepted(one)).map((one) => this.entryOf(one)))
      .size;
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
    const { harm, window } = sighting.damage;
    const covers = (one: Sighting): boolean =>
      window ? one.damage.harm === harm : worstFirst(one, sighting) <= 0;
    return this.isAccepted(sighting) || alike.some(covers);
  }

  /** The sighting must be known or have evidence. Returns its finding if that is new. */
  add(sighting: Sighting): Finding | null {
    const isNew = !this.isAccepted(sighting) && this.confirmedLike(sighting).length === 0;
    this.sightings.push(sighting);
    if (sighting.damage.harm === 'applied twice') this.repeated.add(commandsOf(sighting.damage.write));
    if (sighting.evidence !== undefined) this.confirmed.push(sighting);
    return isNew ? this.findingOf([sighting]) : null;
  }

  report(): Pick<Exploration, 'accepted' | 'findings' | 'unusedAccepted'> {
    const used = new Set(this.sightings.flatMap((one) => this.acceptedFor(one)));
    const open = this.sightings.filter((one) => !this.isAccepted(one));
    const rankOf = ({ client, harm, message }: Finding): number =>
      client.length > 0 ? 2 * HARMS.length : 2 * HARMS.indexOf(harm) + Number(message === null);
    return {
      findings: [...groupBy(open, (one) => this.entryOf(one)).values()]
        .flatMap((all) => this.findingOf(all) ?? [])
        .sort((one, other) => rankOf(one) - rankOf(other)),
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
    if (this.behaviourOf(sighting) !== null) return CLIENT;
    // One line can have separate flaws: it takes an unguarded lock, it is not atomic, its repeat does harm, or its error is mishandled.
    const ruleOf = ({ damage }: Sighting): string =>
      damage.window
        ? damage.remedy === 'owner'
          ? 'lock'
          : 'window'
        : damage.repeat && wasCarriedOut(damage.write)
          ? 'repeat'
          : 'error';
    const { commands, keys } = this.causeOf(sighting);
    const isTwin = (other: Sighting): boolean => {
      const cause = this.causeOf(other);
      return (
        other.damage.client === null &&
        ruleOf(other) === ruleOf(sighting) &&
        cause.commands === commands &&
        cause.keys[0] === keys[0]
      );
    };
    const { window, write } = sighting.damage;
    const origin = sighting.damage.origin ?? this.confirmed.find(isTwin)?.damage.origin;
    if (origin === undefined) return `${ruleOf(sighting)} ${window ? keys : commands}`;
    // One line of a wrapper sends many commands, whereas one transaction has different commands from time to time.
    return `${origin.file}:${origin.line} ${ruleOf(sighting)} ${window || write.isTransaction ? '' : commands}`;
  }

  private behaviourOf({ damage: { client, write } }: Sighting): Behaviour | null {
    if (client !== 'may have resent') return client;
    const alike = this.confirmed
      .map(({ damage }) => damage)
      .filter((one) => one.write.client === write.client);
    const commands = new Set(alike.flatMap((one) => (one.client === client ? commandsOf(one.write) : [])));
    return commands.size >= RESENT_COMMANDS_MIN || alike.some((one) => one.client === 'resends')
      ? 'resends'
      : null;
  }

  private findingOf(all: readonly Sighting[]): Finding | null {
    const shown = worstConfirmed(all);
    if (shown?.evidence === undefined) return null;
    const others = new Set(
      all.flatMap(({ step }) => (step.test === shown.step.test ? [] : (step.test.named ?? []))),
    );
    const causes = [
      ...groupBy(
        all.map((one) => this.causeOf(one)),
        nameOf,
      ).values(),
    ].map((alike) => ({ ...alike[0], keys: keysOf(alike) }));
    const cause = this.causeOf(shown);
    const keys = keysOf(causes.filter((one) => nameOf(one) === nameOf(cause)));
    const client = BEHAVIOURS.flatMap((behaviour) =>
      clientFindingOf(
        behaviour,
        all.filter((one) => this.behaviourOf(one) === behaviour),
      ),
    );
    const ofClient = {
      harm: cause.harm,
      commands: `${CLIENT} ${client.map(({ behaviour }) => behaviour).join(', ')}`,
      keys: keysOf(causes.filter(({ commands }) => !commands.startsWith(ANY_WRITE))),
    };
    const toAccept = client.length > 0 && causes.length > 1 ? [ofClient] : causes;
    const harms = [...new Set([cause, ...causes].map(({ harm }) => harm))];
    return { ...cause, harms, keys, ...shown.evidence, otherTests: [...others], client, toAccept };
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
    const name = nameOf(this.causeOf(sighting));
    const behaviour = this.behaviourOf(sighting);
    const key = mainKeyOf(this.repeatedIn(sighting.damage) ?? sighting.damage.write);
    return this.accepted.filter((entry) => {
      const coversClient =
        behaviour !== null && entry.commands.startsWith(CLIENT) && entry.commands.includes(behaviour);
      if (coversClient && behaviour !== 'resends') return true;
      return (
        (coversClient || nameOf(entry) === name) &&
        entry.keys.some((glob) => glob === '*' || compileGlob(patternBytes(glob))(key))
      );
    });
  }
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

function keysOf(causes: readonly Cause[]): string[] {
  return [...new Set(causes.flatMap(({ keys }) => keys))].sort();
}

/** Of equal harms, one that made its test fail tells more. */
export function worstFirst(one: Sighting, other: Sighting): number {
  const rankOf = ({ attempt, damage }: Sighting): number =>
    2 * HARMS.indexOf(damage.harm) + Number(attempt.outcome !== 'failed');
  return rankOf(one) - rankOf(other);
}

function nameOf({ commands, harm }: Cause): string {
  return commands.startsWith(ANY_WRITE) ? commands : `${harm} ${commands.toUpperCase()}`;
}
