/** The user's defaults for flags and for the REPL. */

import { parseChoice } from '../../base/errors/did-you-mean.js';
import { type UserError, usageError } from '../../base/errors/user-error.js';
import { readFrom } from '../../base/errors/wrong-value.js';
import { visible } from '../../base/text/printable.js';
import type { Consistency, EngineName } from '../../contracts/report/engines.js';
import type { ClusterSettings, Tempo } from '../../contracts/settings/cluster-settings.js';

export const SWITCH_VALUES = ['on', 'off'] as const;
export type Switch = (typeof SWITCH_VALUES)[number];

/** The settings that apply only on a terminal, with their descriptions. */
export const SWITCHES = {
  pretty: 'whether values are decoded, and JSON is indented',
  pager: 'whether long REPL answers go to $PAGER',
  'confirm-flush': 'whether FLUSHALL and FLUSHDB ask first',
} as const;
export type SwitchName = keyof typeof SWITCHES;

/** No flag reads the variable of a switch, so this does. Throws if its value is wrong. */
export function readSwitch(settings: Settings, name: SwitchName | 'dev-notes'): Switch {
  const text = String(settings.find(name).value);
  return readFrom(environmentNameOf(name), text, (value) => parseChoice(value, SWITCH_VALUES));
}

/** Throws unless the text can divide keys. */
export function parseSeparator(text: string): string {
  if (text !== '' && !/\p{Cc}/u.test(text)) return text;
  throw usageError(
    'BAD_SETTING',
    'A separator needs one or more printable characters.',
    'Examples: : / . ::',
  );
}

/** No flag reads the variable of the separator either. Throws if its value is wrong. */
export function readSeparator(settings: Settings): string {
  return readFrom(environmentNameOf('separator'), String(settings.find('separator').value), parseSeparator);
}

/** For example `CONCLAVE_BASE_PORT` for `base-port`. */
export function environmentNameOf(name: string): string {
  return `CONCLAVE_${name.toUpperCase().replaceAll('-', '_')}`;
}

/** Except for `separator` and those that are on or off, each setting has the name of the flag whose default it is. */
export const SETTING_NAMES = [
  'cluster',
  'timeout',
  'nodes',
  'base-port',
  'engine',
  'tempo',
  'password-file',
  'consistency',
  'pretty',
  'pager',
  'confirm-flush',
  'dev-notes',
  'separator',
] as const;
export type SettingName = (typeof SETTING_NAMES)[number];

/** The parsed value of each setting. */
export interface SettingValues extends Readonly<Record<SettingName, string | number>> {
  readonly cluster: string;
  /** As the user wrote it, such as `10s`. */
  readonly timeout: string;
  readonly nodes: number;
  readonly 'base-port': number;
  readonly engine: EngineName;
  readonly tempo: Tempo;
  /** Empty: no password. */
  readonly 'password-file': string;
  readonly consistency: Consistency;
  readonly pretty: Switch;
  readonly pager: Switch;
  readonly 'confirm-flush': Switch;
  readonly 'dev-notes': Switch;
  readonly separator: string;
}
export type SettingValue = SettingValues[SettingName];

export interface SettingState {
  readonly name: SettingName;
  readonly value: SettingValue;
  readonly source: 'environment' | 'configuration' | 'built-in';
  readonly description: string;
}

export const PROJECT_FILE = 'conclave.config.json';
export const PROJECT_BYTES_MAX = 64 * 1024;

/** A checkout that has `PROJECT_FILE`. */
export interface Project {
  /** The real path of the folder that has the file. */
  readonly folder: string;
  readonly file: string;
  /** The name of its cluster, which need not exist yet. */
  readonly cluster: string;
  /** The file belongs to another user, and is trusted. */
  readonly isForeign?: true;
}

/** What a cluster remembers of its project, to notice changes of the file. */
export interface ProjectSummary {
  readonly folder: string;
  readonly keys: readonly string[];
  readonly data: readonly string[];
}

/** What flags, variables and files say about a cluster. */
export interface WantedCluster {
  /** An existing cluster must have these values, or get them now. Loading `data` implies `wait`. */
  readonly settings: ClusterSettings;
  /** The values of a new cluster for what `settings` leaves open. */
  readonly defaults?: ClusterSettings;
  /** The content of the `password-file` in `settings`, or a password that the caller has chosen. */
  readonly password?: string | undefined;
  /** The values of `usedKeys` in this request come from the project's file, so an existing cluster need not match them. */
  readonly project?: { readonly summary: ProjectSummary; readonly usedKeys: readonly string[] };
}

/** What the user trusts, if the file of a project belongs to another user. */
export function fileClaim(text: string): string {
  return JSON.stringify(['file', text]);
}

/** Its file belongs to another user, or is missing although the folder has a cluster. */
export interface UnusableProject extends Project {
  readonly problem: 'foreign' | 'missing';
}

export function describeUnusable({ cluster, file, problem }: UnusableProject): string {
  return problem === 'foreign'
    ? `${visible(file)} is not used, because it belongs to another user.`
    : `${visible(file)} is missing, although its folder has the cluster "${cluster}".`;
}

/** For whatever could change the `fallback` cluster, which the user has not named and most likely does not mean. */
export function unnamedClusterError(project: UnusableProject, fallback: string): UserError {
  return usageError(
    'CLUSTER_NOT_NAMED',
    `${describeUnusable(project)} So it is unclear which cluster you mean. Nothing was done.`,
    project.problem === 'foreign'
      ? `Name one, as in -c ${fallback}, or review the file and allow it: conclave trust`
      : `Name one with -c ${project.cluster} or -c ${fallback}, or write the file again: conclave init`,
  );
}

/** All methods throw a usage error for an unknown name, and list the known ones. */
export interface Settings {
  /** The project that the working directory is in. */
  readonly project: Project | null;
  /** The project that would apply if its file were in order. */
  readonly unusableProject: UnusableProject | null;
  /** The project that a cluster belongs to, wherever that is. Throws if its file belongs to another user and is not trusted. */
  projectOf(cluster: string): (Project & Partial<Pick<UnusableProject, 'problem'>>) | null;
  /** The path of a file that would apply if its name did not differ from `PROJECT_FILE` in letter case. */
  findMiscasedFile(): string | null;
  /** A claim is a text that stands for something that a clone may not decide alone. Trust covers all worktrees of the project's clone. */
  isTrusted(project: Project, claim: string): boolean;
  trust(project: Project, claims: readonly string[]): void;
  /** Returns whether anything was trusted. */
  revokeTrust(project: Project): boolean;
  /** The value from the configuration, else the built-in default; ignores the environment. A project chooses `cluster`. */
  value<Name extends SettingName>(name: Name): SettingValues[Name];
  /** Every setting with the value that applies if no flag is given. */
  list(): readonly SettingState[];
  /** Like `list`, for the `config` commands, which can wait for `conf` to load. */
  load(): Promise<readonly SettingState[]>;
  find(name: string): SettingState;
  /** Returns the parsed value. */
  set(name: string, text: string): Promise<SettingValue>;
  /** Resets a setting to its default; null: all settings. */
  reset(name: string | null): Promise<void>;
}
