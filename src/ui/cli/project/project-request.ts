/** Puts a project's file into the order of the settings: flag, environment, file, and then the user's configuration. */
import type { UnappliedSetting, UpRequest } from '../../../cluster/api/clusters.js';
import { asksForEndpoint } from '../../../cluster/api/endpoint.js';
import {
  PROJECT_FILE,
  SETTING_NAMES,
  type SettingState,
  type Settings,
} from '../../../cluster/api/settings.js';
import { canShard } from '../../../contracts/report/engines.js';
import { type CreationFlags, creationRequest } from '../clusters/creation-flags.js';
import type { CommandContext } from '../command-context.js';
import { type DescribedProject, PROJECT_KEYS, type ProjectSettings } from './project-keys.js';

type StartFlags = CreationFlags & Pick<ProjectSettings, 'data'>;

/** Like `creationRequest`, with the project's values for what neither a flag nor the environment sets. */
export async function projectRequest(
  project: DescribedProject | null,
  flags: StartFlags,
  given: Partial<StartFlags>,
  context: CommandContext,
): Promise<Omit<UpRequest, 'name' | 'wait' | 'rollback'>> {
  if (project === null) return { ...(await creationRequest(flags, given, context)), data: flags.data };
  const { folder, settings } = project;
  const overridden = overriddenKeys(flags, context.clusters.settings);
  const used: ProjectSettings = Object.fromEntries(
    Object.entries(settings).filter(([key]) => !overridden.includes(key)),
  );
  const summary = { folder, keys: Object.keys(settings), data: settings.data ?? [] };
  return {
    ...(await creationRequest({ ...flags, ...used }, { ...given, ...used }, context)),
    data: flags.data ?? settings.data,
    project: { summary, usedKeys: Object.keys(used) },
  };
}

/** A flag also overrides the keys that would contradict it. */
function overriddenKeys(flags: StartFlags, settings: Settings): readonly string[] {
  return [
    ...Object.entries(flags).flatMap(([name, value]) => (value === undefined ? [] : [name])),
    ...settings.list().flatMap(({ name, source }) => (source === 'environment' ? [name] : [])),
    ...(flags.endpoint === false ? ['standalone', 'port', 'bind'] : []),
    ...(asksForEndpoint(flags) ? ['endpoint'] : []),
    ...(flags.shards === undefined ? [] : ['standalone']),
    ...(flags.standalone || !canShard(flags.engine ?? 'raft') ? ['shards', 'replicas', 'redirects'] : []),
    ...(flags.tempo === undefined ? [] : ['heartbeat', 'election-timeout']),
  ];
}

export function describeUnapplied({ hint, key, reason }: UnappliedSetting): string {
  return `"${key}" in ${PROJECT_FILE} was not applied. ${reason}\n${hint}`;
}

export interface ListedSetting extends Pick<SettingState, 'description'> {
  readonly name: string;
  readonly value: string | number | boolean | readonly string[];
  readonly source: SettingState['source'] | 'project';
}

/** The user's settings with the project's values in place, and then the keys that only a project can have. */
export function settingsWithin(
  project: DescribedProject | null,
  settings: Settings,
): readonly ListedSetting[] {
  const values = new Map<string, ListedSetting['value'] | undefined>(
    project === null ? [] : Object.entries({ ...project.settings, cluster: project.cluster }),
  );
  const common = settings.list().map((setting): ListedSetting => {
    const value = values.get(setting.name);
    return value === undefined || setting.source === 'environment'
      ? setting
      : { ...setting, value, source: 'project' };
  });
  const own = [...PROJECT_KEYS.keys()].flatMap((name): ListedSetting[] => {
    const value = values.get(name);
    if (value === undefined || SETTING_NAMES.some((one) => one === name)) return [];
    return [{ name, value, source: 'project', description: `the flag --${name} of "up"` }];
  });
  return [...common, ...own];
}
