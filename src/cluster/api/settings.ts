/** The user's defaults for flags. */
import type { Consistency, EngineName } from '../../contracts/report/engines.js';

export const TEMPOS = ['normal', 'slow'] as const;
/** `slow` lengthens every timeout, so that people can follow an election. */
export type Tempo = (typeof TEMPOS)[number];

/** Each setting has the name of the flag whose default it is. */
export const SETTING_NAMES = [
  'cluster',
  'timeout',
  'nodes',
  'base-port',
  'engine',
  'tempo',
  'password-file',
  'consistency',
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
}
export type SettingValue = SettingValues[SettingName];

export interface SettingState {
  readonly name: SettingName;
  readonly value: SettingValue;
  readonly source: 'environment' | 'configuration' | 'built-in';
  readonly description: string;
}

export const PROJECT_FILE = 'conclave.config.json';

/** A checkout that has `PROJECT_FILE`. */
export interface Project {
  /** The real path of the folder that has the file. */
  readonly folder: string;
  readonly file: string;
  /** The name of its cluster, which need not exist yet. */
  readonly cluster: string;
}

/** All methods throw a usage error for an unknown name, and list the known ones. */
export interface Settings {
  /** The project that the working directory is in. */
  readonly project: Project | null;
  /** The file of a project that is not used, because it belongs to another user. */
  readonly foreignFile: string | null;
  /** The value from the configuration, else the built-in default; ignores the environment. A project chooses `cluster`. */
  value<Name extends SettingName>(name: Name): SettingValues[Name];
  /** Every setting with the value that applies if no flag is given. */
  list(): readonly SettingState[];
  find(name: string): SettingState;
  /** Returns the parsed value. */
  set(name: string, text: string): Promise<SettingValue>;
  /** Resets a setting to its default; null: all settings. */
  reset(name: string | null): Promise<void>;
}
