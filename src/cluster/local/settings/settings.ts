/** The user's defaults for flags. They are read as plain JSON, since every command pays for that. */

import { resolve } from 'node:path';
import { findChoice, meantField, parseChoice, suggest } from '../../../base/errors/did-you-mean.js';
import { attempt, UserError, usageError } from '../../../base/errors/user-error.js';
import { readFrom } from '../../../base/errors/wrong-value.js';
import { alternatives } from '../../../base/text/count.js';
import { parseDuration, parseWhole } from '../../../base/text/duration.js';
import { isObject } from '../../../base/text/json.js';
import { CONSISTENCIES, ENGINE_NAMES } from '../../../contracts/report/engines.js';
import { CLUSTER_SETTINGS, NODES_MAX, TEMPOS } from '../../../contracts/settings/cluster-settings.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import { checkClusterName } from '../../api/clusters.js';
import { DEFAULT_SEPARATOR } from '../../api/key-index.js';
import {
  parseSeparator,
  SETTING_NAMES,
  type SettingName,
  type SettingValues,
  SWITCH_VALUES,
  SWITCHES,
  type Switch,
} from '../../api/settings.js';
import type { Home } from '../registry/home.js';

export type StoredSettings = Readonly<Record<string, unknown>>;

const FIELDS_MAX = 1000;
const REPAIR = 'Correct it, or run: conclave doctor --fix';

interface SettingDefinition<Value> {
  readonly description: string;
  /** The default if the user has set nothing. */
  readonly builtIn: Value;
  /** Throws a `UserError` for an invalid value. */
  readonly parse: (text: string) => Value;
}

export const SETTINGS: { readonly [Name in SettingName]: SettingDefinition<SettingValues[Name]> } = {
  cluster: {
    description: 'the cluster that commands use',
    builtIn: 'default',
    parse: (text) => {
      checkClusterName(text.trim());
      return text.trim();
    },
  },
  timeout: {
    description: 'how long commands wait, such as 500ms, 10s or 2m',
    builtIn: '10s',
    parse: (text) => {
      parseDuration(text);
      return text;
    },
  },
  nodes: {
    description: `number of nodes in a new cluster, 1 to ${NODES_MAX}`,
    builtIn: CLUSTER_SETTINGS.nodes.default,
    parse: (text) => parseWhole(text, 1, NODES_MAX),
  },
  'base-port': {
    description: 'first port to try for a new cluster',
    builtIn: 7401,
    parse: (text) => parseWhole(text, 1024, 65_000),
  },
  engine: {
    description: `${alternatives(ENGINE_NAMES)}, for new clusters`,
    builtIn: CLUSTER_SETTINGS.engine.default,
    parse: (text) => parseChoice(text, ENGINE_NAMES),
  },
  tempo: {
    description: 'normal or slow, for new clusters',
    builtIn: CLUSTER_SETTINGS.tempo.default,
    parse: (text) => parseChoice(text, TEMPOS),
  },
  'password-file': {
    description: 'file with the password for new clusters',
    builtIn: '',
    parse: (text) => {
      if (text === '') throw usageError('BAD_PATH', 'The path of the password file is empty.');
      return resolve(text);
    },
  },
  consistency: {
    description: `${alternatives(CONSISTENCIES)}, for reads`,
    builtIn: 'linearizable',
    parse: (text) => parseChoice(text, CONSISTENCIES),
  },
  pretty: switchSetting(SWITCHES.pretty),
  pager: switchSetting(SWITCHES.pager),
  'confirm-flush': switchSetting(SWITCHES['confirm-flush']),
  'dev-notes': switchSetting('whether "dev", "run" and "explore" print their notes'),
  separator: {
    description: "what divides keys in the dashboard's tree and in diff's summary",
    builtIn: DEFAULT_SEPARATOR,
    parse: parseSeparator,
  },
};

function switchSetting(description: string): SettingDefinition<Switch> {
  return { description, builtIn: 'on', parse: (text) => parseChoice(text, SWITCH_VALUES) };
}

/** Parses the value of a setting. Throws a usage error that names `source`, where the text comes from. */
export function parseSetting<Name extends SettingName>(
  name: Name,
  text: string,
  source = settingSource(name),
): SettingValues[Name] {
  return readFrom(source, text, SETTINGS[name].parse);
}

/** How errors name the configuration as the source of a value. */
function settingSource(name: SettingName): string {
  return `The setting ${name}`;
}

/**
 * The settings that the user has changed. Throws a `UserError` if the file is damaged or from a newer
 * version.
 */
export function readSettings(home: Home, stored = readStored(home)): Partial<SettingValues> {
  return Object.fromEntries(
    Object.entries(stored).flatMap(([field, value]) => {
      const name = settingMeant(field, stored);
      if (name === undefined) return [];
      if (name === field) return [[name, parseStored(name, value)]];
      const message = `${home.settingsFile}: "${field}" looks like a misspelling of "${name}".`;
      throw usageError('UNKNOWN_SETTING', message, REPAIR);
    }),
  );
}

/** The valid values among `stored`, with misspelt names corrected. */
export function validSettings(stored: StoredSettings): StoredSettings {
  return Object.fromEntries(
    Object.entries(stored).flatMap(([field, value]) => {
      const name = settingMeant(field, stored);
      return name !== undefined && isValid(name, value) ? [[name, parseStored(name, value)]] : [];
    }),
  );
}

/** A similar name counts only with a value that fits, so a field such as "notes" is ignored. */
function settingMeant(field: string, stored: StoredSettings): SettingName | undefined {
  const meant = meantField(field, stored, SETTING_NAMES);
  return SETTING_NAMES.find((name) => name === field || (name === meant && isValid(name, stored[field])));
}

function parseStored(name: SettingName, value: unknown): SettingValues[SettingName] {
  if (typeof value !== 'object') return parseSetting(name, String(value));
  throw usageError('BAD_SETTING', `${settingSource(name)}: expected text or a number.`, REPAIR);
}

function isValid(name: SettingName, value: unknown): boolean {
  return attempt(() => parseStored(name, value)) !== undefined;
}

/** The fields without validation, so that an invalid one can be replaced. Throws like `readSettings` for a bad file. */
export function readStored(home: Home): StoredSettings {
  const parsed = home.machine.readJson(home.settingsFile) ?? {};
  checkFormat('settings', home.settingsFile, parsed);
  if (isObject(parsed) && Object.keys(parsed).length <= FIELDS_MAX) return parsed;
  throw new UserError(
    'DAMAGED_FILE',
    `${home.settingsFile} is damaged: it is not an object with settings.`,
    REPAIR,
  );
}

/** Throws for an unknown setting, and lists the known ones. */
export function checkSettingName(name: string): SettingName {
  const known = findChoice(name, SETTING_NAMES);
  if (known !== undefined) return known;
  throw usageError('UNKNOWN_SETTING', `There is no setting "${name}".`, suggest(name, SETTING_NAMES));
}
