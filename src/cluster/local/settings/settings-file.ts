/** Reads and changes the settings with `conf`. */

import { copyFileSync, existsSync } from 'node:fs';
import type Conf from 'conf';
import { parseTree } from 'jsonc-parser';
import { attempt, hasCode, withFileErrors } from '../../../base/errors/user-error.js';
import { readUserFile } from '../../../base/input/user-file.js';
import { ENDING_SIGNALS } from '../../../base/system/interruption.js';
import { setUserDefaults } from '../../../base/system/unknown-user.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { SettingValue, SettingValues } from '../../api/settings.js';
import type { Home } from '../registry/home.js';
import { withBriefLock } from '../registry/operation-lock.js';
import {
  checkSettingName,
  parseSetting,
  readSettings,
  readStored,
  type StoredSettings,
  validSettings,
} from './settings.js';

/** Throws like `readSettings`. */
export async function loadSettings(home: Home): Promise<Partial<SettingValues>> {
  // For a missing file, conf would create the home folder.
  if (!existsSync(home.settingsFile)) return readSettings(home);
  return readSettings(home, open(await loadConf(), home, readStored).store);
}

/** Returns the parsed value. Throws a `UserError` for an unknown name or a wrong value. */
export async function writeSetting(home: Home, name: string, text: string): Promise<SettingValue> {
  const setting = checkSettingName(name);
  const value = parseSetting(setting, text);
  await change(home, readStored, (file) => file.set(setting, value));
  return value;
}

/** Resets one setting to its default. */
export async function resetSetting(home: Home, name: string): Promise<void> {
  const setting = checkSettingName(name);
  await change(home, readStored, (file) => file.delete(setting));
}

/** Resets all settings to their defaults; works even if the file is damaged. */
export function resetAllSettings(home: Home): void {
  home.machine.remove(home.settingsFile);
}

/** Where `repairSettings` keeps the damaged file. It never replaces an earlier one. */
export function settingsAside({ settingsFile }: Home): string {
  let count = 1;
  while (existsSync(`${settingsFile}.damaged-${count}`)) count += 1;
  return `${settingsFile}.damaged-${count}`;
}

/** Keeps every valid value of a damaged file, and a copy of the file. */
export function repairSettings(home: Home): Promise<void> {
  return change(home, salvage, (file) => {
    checkFormat('settings', file.path, file.store);
    copyFileSync(file.path, settingsAside(home));
    file.store = validSettings(file.store);
  });
}

const SALVAGED_LENGTH_MAX = 10_000;

/** Also finds the fields of a file that is not JSON, such as one with a comma too many. */
function salvage(home: Home): StoredSettings {
  try {
    return readStored(home);
  } catch (error) {
    if (!hasCode(error, 'DAMAGED_FILE')) throw error;
  }
  const text =
    attempt(() => readUserFile(home.settingsFile, 'DAMAGED_FILE').slice(0, SALVAGED_LENGTH_MAX)) ?? '';
  const fields = attempt(() => parseTree(text)?.children) ?? [];
  return Object.fromEntries(
    fields.flatMap(({ children: [name, value] = [], length, offset }) =>
      // A value at the very end may have been cut short.
      value === undefined || offset + length >= text.trimEnd().length
        ? []
        : [[name?.value, value.value ?? null]],
    ),
  );
}

/** No cluster can have this name. */
const LOCK_NAME = '.settings';

/** Takes a lock, so that commands that run at the same time do not undo each other's changes. */
async function change(home: Home, read: typeof readStored, edit: (file: Conf) => void): Promise<void> {
  const Conf = await loadConf();
  const save = (): void => edit(open(Conf, home, read));
  withBriefLock(home, LOCK_NAME, 'config', () => withFileErrors(home.folder, save));
}

function open(Store: typeof Conf, home: Home, read: typeof readStored): Conf {
  // conf would read a file of any length, decode it as UTF-8, and not explain why it cannot read one.
  const stored = read(home);
  return new Store<Record<string, unknown>>({
    cwd: home.folder,
    configName: 'settings',
    configFileMode: 0o600,
    deserialize: () => stored,
    serialize: ({ version: _, ...settings }) =>
      JSON.stringify({ version: FORMATS.settings.version, ...settings }, null, '\t'),
  });
}

/**
 * A dependency of `conf` ends the process at the first signal, even if there are other listeners, so an
 * interrupted command could not finish cleaning up. This removes its handlers.
 */
async function loadConf(): Promise<typeof Conf> {
  const before = new Map(ENDING_SIGNALS.map((signal) => [signal, process.rawListeners(signal)]));
  const removeDefaults = setUserDefaults(process.env);
  const module = await import('conf').finally(removeDefaults);
  for (const [signal, known] of before) {
    for (const listener of process.rawListeners(signal)) {
      if (!known.includes(listener)) process.removeListener(signal, listener as NodeJS.SignalsListener);
    }
  }
  return module.default;
}
