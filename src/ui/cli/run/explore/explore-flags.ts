/** The flags of `run --explore`, and the plan that they make. */
import { boolean, custom } from '@oclif/core/flags';
import type { InferredFlags } from '@oclif/core/interfaces';
import { usageError } from '../../../../base/errors/user-error.js';
import { parseDuration, parseWhole } from '../../../../base/text/duration.js';
import { splitList } from '../../../../base/text/list.js';
import type { CommandMatch } from '../../../../contracts/faults/command-rule.js';
import { faultWordsOf } from '../../../../contracts/faults/fault-words.js';
import { parseEffect, parseMatch } from '../../../../contracts/faults/kinds/command.js';
import { durationFlag, reading } from '../../flags/value-flags.js';

export interface Effect {
  /** As in a fault, such as `error READONLY`. */
  readonly words: readonly string[];
  /** The fault counts a command when it is answered, unless with a refusal. */
  readonly strikesReply: boolean;
  readonly needsWrite: boolean;
  readonly delayMs: number;
}

export type Budget = { readonly runs: number } | { readonly ms: number };

export interface ExplorePlan {
  readonly effects: readonly Effect[];
  /** Null: every write, and with `reads` every read. */
  readonly commands: readonly CommandMatch[] | null;
  readonly reads: boolean;
  readonly budget: Budget | null;
  /** Null: it follows from the first run. */
  readonly timeLimitMs: number | null;
  readonly failsIfAppliedTwice: boolean;
  /** Where the folder with the output of the runs goes; null: into conclave's own. */
  readonly parent: string | null;
}

const DEFAULT_EFFECTS = 'lose-reply,lose-request,failover';
/** A run may take so many times as long as the first, and this much longer, since clients wait before they reconnect. */
export const TIME_LIMIT = { factor: 3, extraMs: 10_000 };

export const exploreFlags = {
  explore: boolean({
    description:
      'Run the command once without faults, then once for each of its distinct writes and each effect, on empty data.',
    helpGroup: 'EXPLORE',
  }),
  effects: custom<readonly Effect[]>({ parse: reading(parseEffects) })({
    description: `What happens to each write, separated by commas (default: ${DEFAULT_EFFECTS}). Also "delay TIME", "error NAME" and lose-write; see "conclave fault command --help".`,
    helpValue: 'EFFECTS',
    helpGroup: 'EXPLORE',
  }),
  commands: custom<readonly CommandMatch[]>({ parse: reading((text) => splitList(text).map(parseMatch)) })({
    description:
      'Try only these, separated by commas: names such as INCRBY or GET, EXEC for transactions, @write, @read, @script, script:SHA.',
    helpValue: 'COMMANDS',
    helpGroup: 'EXPLORE',
  }),
  reads: boolean({ description: 'Also try each distinct read.', helpGroup: 'EXPLORE' }),
  budget: custom<Budget>({ parse: reading(parseBudget) })({
    description:
      'Try no more after this many faults, such as 50, or after this time, such as 5m (default: no limit).',
    helpValue: 'COUNT|TIME',
    helpGroup: 'EXPLORE',
  }),
  'time-limit': durationFlag({
    description: `End a run as hung after this time (default: none for the first; then ${TIME_LIMIT.factor} times as long as that took, plus ${TIME_LIMIT.extraMs / 1000}s).`,
    helpValue: 'TIME',
    helpGroup: 'EXPLORE',
  }),
  'fail-on-applied-twice': boolean({
    description: 'Exit with code 1 if a write was applied twice, even if the command passed.',
    helpGroup: 'EXPLORE',
  }),
};

type ExploreFlags = InferredFlags<typeof exploreFlags> & {
  readonly chaos?: boolean | undefined;
  readonly schedule?: string | undefined;
  readonly output?: string | undefined;
  readonly runs?: number | undefined;
};

/** Null without --explore. Throws a usage error if the flags contradict each other. */
export function explorePlanOf(flags: ExploreFlags): ExplorePlan | null {
  const isGiven = (name: string): boolean => Reflect.get(flags, name) !== undefined;
  if (!flags.explore) {
    const given = Object.keys(exploreFlags).find(isGiven);
    if (given === undefined) return null;
    throw usageError('USAGE', `--${given} needs --explore.`, `Add that, or leave out --${given}.`);
  }
  const other = ['chaos', 'schedule'].find(isGiven);
  if (other !== undefined)
    throw usageError('USAGE', '--explore chooses its own faults.', `Use either --explore or --${other}.`);
  if (flags.runs !== undefined)
    throw usageError(
      'USAGE',
      '--explore makes one run for each fault.',
      `To limit them: --budget ${flags.runs}`,
    );
  return {
    effects: flags.effects ?? parseEffects(DEFAULT_EFFECTS),
    commands: flags.commands ?? null,
    reads: flags.reads === true,
    budget: flags.budget ?? null,
    timeLimitMs: flags['time-limit'] ?? null,
    failsIfAppliedTwice: flags['fail-on-applied-twice'] === true,
    parent: flags.output ?? null,
  };
}

function parseEffects(text: string): readonly Effect[] {
  const effects = splitList(text).map((item): Effect => {
    const [name = '', ...rest] = faultWordsOf(item);
    const effect = parseEffect(name, rest.length === 0 ? undefined : rest.join(' '));
    return {
      words: [effect.type, ...('name' in effect ? [effect.name] : rest)],
      strikesReply: ['lose-reply', 'delay', 'lose-write'].includes(effect.type),
      needsWrite: effect.type === 'lose-write',
      delayMs: 'delayMs' in effect ? effect.delayMs : 0,
    };
  });
  return [...new Map(effects.map((effect) => [effect.words.join(' '), effect])).values()];
}

function parseBudget(text: string): Budget {
  return /[a-z]/i.test(text)
    ? { ms: parseDuration(text) }
    : { runs: parseWhole(text, 0, Number.MAX_SAFE_INTEGER) };
}
