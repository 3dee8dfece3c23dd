/** Gathers the damage that faults have done into causes. Damage with the same commands and the same harm has one cause, whatever its keys. */
import { compileGlob } from '../../base/resp/glob.js';
import { toPrintable, toReadable } from '../../base/text/printable.js';
import { patternBytes } from '../../contracts/faults/command-rule.js';
import { type RecordedRequest, SCRIPT_PREFIX } from '../../contracts/recording/recording.js';
import {
  type AcceptedCause,
  type Attempt,
  type Cause,
  type Evidence,
  type Exploration,
  type Finding,
  HARMS,
  type TracedRequest,
} from './exploration.js';
import { type Damage, REMEDIES } from './judge.js';
import { type Step, subjectOf } from './plan.js';
import { commandsOf, describeRequest, groupBy, isSameBatch, mainKeyOf, shortName } from './requests.js';
import { changesBetween } from './stored-data.js';
import type { TestRun } from './suite-run.js';
import { keyPatternOf } from './targets.js';

export interface Sighting {
  readonly step: Step;
  readonly damage: Damage;
  readonly attempt: Attempt;
  /** Only if the test ran alone. */
  readonly evidence?: Evidence;
}

const ANY_WRITE = 'any write';

export class Findings {
  private readonly sightings: Sighting[] = [];
  /** The commands that are known to be applied twice. */
  private readonly repeated = new Set<string>();
  private readonly confirmed: Sighting[] = [];

  constructor(private readonly accepted: readonly AcceptedCause[]) {}

  get count(): number {
    return new Set(this.confirmed.map((one) => nameOf(this.causeOf(one)))).size;
  }

  isAccepted(sighting: Sighting): boolean {
    return this.entriesFor(sighting).length > 0;
  }

  /** Whether it is accepted, or no worse than a confirmed one of its cause, so that its test need not run alone. */
  isKnown(sighting: Sighting): boolean {
    return (
      this.isAccepted(sighting) || this.confirmedLike(sighting).some((one) => worstFirst(one, sighting) <= 0)
    );
  }

  /** For a sighting that is known or has evidence. Returns its finding if that is new. */
  add(sighting: Sighting): Finding | null {
    const isNew = !this.isAccepted(sighting) && this.confirmedLike(sighting).length === 0;
    this.sightings.push(sighting);
    if (sighting.damage.harm === 'applied twice') this.repeated.add(commandsOf(sighting.damage.write));
    if (sighting.evidence !== undefined && !this.isAccepted(sighting)) this.confirmed.push(sighting);
    return isNew ? (this.findingsOf([sighting])[0] ?? null) : null;
  }

  report(): Pick<Exploration, 'accepted' | 'findings' | 'unusedAccepted'> {
    const used = new Set(this.sightings.flatMap((one) => this.entriesFor(one)));
    return {
      findings: this.findingsOf(this.sightings.filter((one) => !this.isAccepted(one))),
      accepted: this.accepted.filter((entry) => used.has(entry)),
      unusedAccepted: this.accepted.filter((entry) => !used.has(entry)),
    };
  }

  private confirmedLike(sighting: Sighting): readonly Sighting[] {
    const name = nameOf(this.causeOf(sighting));
    return this.confirmed.filter((one) => nameOf(this.causeOf(one)) === name);
  }

  private findingsOf(sightings: readonly Sighting[]): readonly Finding[] {
    const findings = [...groupBy(sightings, (one) => nameOf(this.causeOf(one))).values()].flatMap((all) => {
      const shown = all.toSorted(worstFirst).find(({ evidence }) => evidence !== undefined);
      if (shown?.evidence === undefined) return [];
      const others = new Set(
        all.flatMap(({ step }) => (step.test === shown.step.test ? [] : (step.test.named ?? []))),
      );
      const keys = [...new Set(all.flatMap((one) => this.causeOf(one).keys))].sort();
      return { ...this.causeOf(shown), keys, ...shown.evidence, otherTests: [...others] };
    });
    return findings.sort(
      (one, other) =>
        HARMS.indexOf(one.harm) - HARMS.indexOf(other.harm) ||
        Number(one.message === null) - Number(other.message === null),
    );
  }

  private causeOf({ damage, step }: Sighting): Cause {
    if (isOfClient(damage))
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

  private entriesFor(sighting: Sighting): readonly AcceptedCause[] {
    const name = nameOf(this.causeOf(sighting));
    const key = mainKeyOf(this.repeatedIn(sighting.damage) ?? sighting.damage.write);
    return this.accepted.filter(
      (entry) =>
        nameOf(entry) === name &&
        entry.keys.some((glob) => glob === '*' || compileGlob(patternBytes(glob))(key)),
    );
  }
}

/** Whether the cause is a setting of the client, so that every write would show it. */
export function isOfClient({ remedy }: Damage): boolean {
  return remedy === 'reconnect' || remedy === 'timeout';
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

/** `run` had the fault, and `control` had none. */
export function evidenceOf({ attempt, damage, step }: Sighting, run: TestRun, control: TestRun): Evidence {
  const { fault, message, note, output, repeat } = attempt;
  return {
    ...subjectOf(step, damage.write),
    trace: traceOf(run.recording.requests, damage, step),
    changes:
      control.data && run.data && changesBetween(control.data, run.data, damage.write, step.test.shaper),
    ...{ message, note, remedy: REMEDIES[damage.remedy], fault, repeat, output },
  };
}

function traceOf(
  requests: readonly RecordedRequest[],
  { repeat, struck, write }: Damage,
  { effect, test }: Step,
): readonly TracedRequest[] {
  // The first write of a transaction that is refused while it is queued is noted a second time.
  const isNotedAgain = (one: RecordedRequest): boolean =>
    !effect.strikesReply && struck.isTransaction && one.atMs > struck.atMs && isSameBatch(one, struck);
  const isOfOtherClient = ({ connection }: RecordedRequest): boolean =>
    repeat !== undefined && [write, struck, repeat].every((one) => one.connection !== connection);
  const all = requests.filter((one) => !isNotedAgain(one) && !isOfOtherClient(one));
  const at = all.indexOf(struck);
  const shown = all.filter(
    (one, place) => (place >= at - 1 && place <= at + 2) || one === write || one === repeat,
  );
  const connections = [...new Set(shown.map(({ connection }) => connection))];
  return shown.map((one) => {
    const [command] = one.commands;
    const isPlain = command !== undefined && !one.isTransaction && !command.name.startsWith(SCRIPT_PREFIX);
    return {
      connection: connections.indexOf(one.connection) + 1,
      request: isPlain
        ? [shortName(command.name), ...command.words].map(toPrintable).join(' ')
        : describeRequest(one, test.shaper),
      reply: one.answer?.text ? toReadable(one.answer.text) : null,
      isStruck: one === struck,
    };
  });
}
