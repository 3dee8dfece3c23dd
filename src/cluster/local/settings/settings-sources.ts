/** Finds the value of each setting: from the environment, the configuration, or the built-in default. */
import { isAddressList } from '../../api/environment.js';
import { environmentNameOf, SETTING_NAMES, type SettingState } from '../../api/settings.js';
import type { Home } from '../registry/home.js';
import { checkSettingName, parseSetting, readSettings, SETTINGS } from './settings.js';

/** Every setting with the value that applies if no flag is given. */
export function listSettings(
  home: Home,
  environment: NodeJS.ProcessEnv,
  stored = readSettings(home),
): readonly SettingState[] {
  return SETTING_NAMES.map((name) => {
    const { builtIn, description } = SETTINGS[name];
    const fromEnvironment = environment[environmentNameOf(name)];
    if (fromEnvironment && !isAddressList(fromEnvironment))
      return { name, value: fromEnvironment, source: 'environment', description };
    const value = stored[name];
    if (value !== undefined) return { name, value, source: 'configuration', description };
    return { name, value: builtIn, source: 'built-in', description };
  });
}

/** Throws for an unknown name, and lists the known ones. */
export function findSetting(home: Home, environment: NodeJS.ProcessEnv, name: string): SettingState {
  const known = checkSettingName(name);
  const found = listSettings(home, environment).find((setting) => setting.name === known);
  if (found === undefined) throw new Error(`the setting ${known} is not listed`);
  return found;
}

/** Where the search for the ports of a new cluster starts. Throws if the environment has an invalid port. */
export function findBasePort(home: Home, environment: NodeJS.ProcessEnv): number {
  const { value } = findSetting(home, environment, 'base-port');
  return Number(parseSetting('base-port', String(value), environmentNameOf('base-port')));
}
