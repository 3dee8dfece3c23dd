/** The settings of a session: `.consistency`, `.at`, `.mode` and others. */

import { closest, parseChoice } from '../../../base/errors/did-you-mean.js';
import { usageError } from '../../../base/errors/user-error.js';
import { formatDuration, parseDuration, WAIT_MS_MAX } from '../../../base/text/duration.js';
import { checkClusterName } from '../../../cluster/api/clusters.js';
import { SWITCH_VALUES, SWITCHES, type Switch, type SwitchName } from '../../../cluster/api/settings.js';
import { CONSISTENCIES, type Consistency } from '../../../contracts/report/engines.js';
import type { CommandEntry } from '../../cli/command-entry.js';
import { typedVerb } from '../../cli/completion/typed-verb.js';

export type Mode = 'text' | 'raw' | 'json';
export type Timer = 'auto' | 'on' | 'off';

export interface SettingValues extends Record<SwitchName, Switch> {
  cluster: string;
  consistency: Consistency;
  /** A selector that matches one node; null: any. */
  at: string | null;
  /** In milliseconds; null: the configured timeout. */
  timeout: number | null;
  mode: Mode;
  timer: Timer;
  /** The file that receives answers; null: the screen. */
  output: string | null;
}

/** For programs, whose output must not depend on the user's settings. */
export const SWITCHED_OFF = { pretty: 'off', pager: 'off', 'confirm-flush': 'off' } as const;

interface Definition {
  readonly description: string;
  /** For help, such as `linearizable|stale`. */
  readonly usage: string;
  readonly choices: readonly string[];
  readonly show: (values: SettingValues) => string;
  readonly set: (values: SettingValues, text: string) => void;
}

const MODES = ['text', 'raw', 'json'] as const;
const TIMERS = ['auto', 'on', 'off'] as const;

/** By name, without the dot. */
export const DEFINITIONS: Readonly<Record<string, Definition>> = {
  cluster: {
    description: 'the cluster that commands use',
    usage: 'NAME',
    choices: [],
    show: (values) => values.cluster,
    set: (values, text) => {
      checkClusterName(text);
      values.cluster = text;
    },
  },
  consistency: oneOf('consistency', CONSISTENCIES, 'whether reads are linearizable or may be stale'),
  at: {
    description: 'the node that commands are sent to',
    usage: 'NODE|leader|random|any',
    choices: ['any', 'leader', 'random'],
    show: (values) => values.at ?? 'any',
    set: (values, text) => {
      values.at = text === 'any' ? null : text;
    },
  },
  timeout: {
    description: 'how long commands wait for the cluster',
    usage: 'TIME',
    choices: [],
    show: (values) => (values.timeout === null ? 'as configured' : formatDuration(values.timeout)),
    set: (values, text) => {
      values.timeout = Math.min(parseDuration(text), WAIT_MS_MAX);
    },
  },
  mode: oneOf('mode', MODES, 'the output format; raw: Redis values without quotes and types'),
  timer: oneOf('timer', TIMERS, 'whether to show how long commands take; auto: if over 500 ms'),
  pretty: oneOf('pretty', SWITCH_VALUES, SWITCHES.pretty),
  pager: oneOf('pager', SWITCH_VALUES, `${SWITCHES.pager}; not in the dashboard`),
  'confirm-flush': oneOf('confirm-flush', SWITCH_VALUES, SWITCHES['confirm-flush']),
  output: {
    description: 'where answers go: to a file or the screen',
    usage: 'FILE|screen',
    choices: ['screen'],
    show: (values) => values.output ?? 'screen',
    set: (values, text) => {
      values.output = text === 'screen' ? null : text;
    },
  },
};

/** Throws for an unknown setting, and lists the known ones. */
export function definitionOf(name: string): Definition {
  const known = Object.hasOwn(DEFINITIONS, name) ? DEFINITIONS[name] : undefined;
  if (known !== undefined) return known;
  const names = Object.keys(DEFINITIONS);
  const meant = closest(name, names);
  throw usageError(
    'UNKNOWN_SETTING',
    `There is no setting ".${name}".`,
    meant === null ? `Known: ${names.map((each) => `.${each}`).join(' ')}.` : `Did you mean ".${meant}"?`,
  );
}

/** The settings as flags of a command, without those that the user has typed. */
export function flagsOf(
  values: SettingValues,
  entry: CommandEntry,
  argv: readonly string[],
): readonly string[] {
  const { usedFlags } = typedVerb(entry, argv);
  const named = {
    cluster: values.cluster,
    consistency: values.consistency,
    at: values.at,
    timeout: values.timeout === null ? null : formatDuration(values.timeout),
  };
  const flags = Object.entries(named).flatMap(([name, value]) =>
    value !== null && !usedFlags.has(name) && entry.flags.some((flag) => flag.name === name)
      ? [`--${name}`, value]
      : [],
  );
  return values.mode === 'json' && !usedFlags.has('json') ? [...flags, '--json'] : flags;
}

function oneOf<Name extends 'consistency' | 'mode' | 'timer' | SwitchName>(
  name: Name,
  choices: ReadonlyArray<SettingValues[Name]>,
  description: string,
): Definition {
  return {
    description,
    usage: choices.join('|'),
    choices,
    show: (values) => values[name],
    set: (values, text) => {
      values[name] = parseChoice(text, choices);
    },
  };
}
