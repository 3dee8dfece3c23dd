/** Writes the settings with `conf`. */

import { makeFolder } from '../../../terminal/make-folder.js';
import { withFileErrors } from '../../../terminal/user-error.js';
import { FORMATS } from '../../../versions/formats.js';
import type { SettingValue } from '../../settings.js';
import { withBriefLock } from '../processes/operation-lock.js';
import type { Home } from '../registry/home.js';
import { remove } from '../registry/remove.js';
import { loadConf } from './load-conf.js';
import { checkSettingName, parseSetting, readStored } from './settings.js';

/** Returns the parsed value. Throws a `UserError` for an unknown name or a wrong value. */
export async function writeSetting(home: Home, name: string, text: string): Promise<SettingValue> {
  const setting = checkSettingName(name);
  const value = parseSetting(setting, text);
  await change(home, (settings) => ({ ...settings, [setting]: value }));
  return value;
}

/** Resets one setting to its default. */
export async function resetSetting(home: Home, name: string): Promise<void> {
  const setting = checkSettingName(name);
  await change(home, (settings) =>
    Object.fromEntries(Object.entries(settings).filter(([key]) => key !== setting)),
  );
}

/** Resets all settings to their defaults; works even if the file is damaged. */
export function resetAllSettings(home: Home): void {
  withFileErrors(home.folder, () => remove(home.settingsFile));
}

/** No cluster can have this name. */
const LOCK_NAME = '.settings';

type Settings = Readonly<Record<string, unknown>>;

/** Takes a lock, so that commands that run at the same time do not undo each other's changes. */
async function change(home: Home, next: (settings: Settings) => Settings): Promise<void> {
  const Conf = await loadConf();
  const save = (): void => {
    const settings = next(readStored(home));
    withFileErrors(home.folder, () => {
      makeFolder(home.folder);
      const file = new Conf({ cwd: home.folder, configName: 'settings', configFileMode: 0o600 });
      file.store = { version: FORMATS.settings.version, ...settings };
    });
  };
  withBriefLock(home, LOCK_NAME, 'config', save);
}
