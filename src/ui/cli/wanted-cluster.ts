/** Reads which cluster a command wants. Each setting comes from a flag, the environment, the project's file, or the user's configuration. */

import type { Difference } from '../../cluster/api/clusters.js';
import { asksForEndpoint } from '../../cluster/api/endpoint.js';
import type { WantedCluster } from '../../cluster/api/settings.js';
import { PROJECT_FILE, SETTING_NAMES, type SettingState, type Settings } from '../../cluster/api/settings.js';
import { checkSettings } from '../../cluster/settings/read-settings.js';
import { canShard } from '../../contracts/report/engines.js';
import type { ClusterSettings } from '../../contracts/settings/cluster-settings.js';
import type { CommandContext } from './command-context.js';
import { readGivenPassword, warnOfSpace } from './given-password.js';
import { type DescribedProject, PROJECT_KEYS } from './project/project-keys.js';

/** `given`: those of `flags` that are on the command line. The others come from the environment, and apply only to a new cluster. */
export async function wantedCluster(
  project: DescribedProject | null,
  flags: ClusterSettings,
  given: ClusterSettings,
  context: CommandContext,
): Promise<WantedCluster> {
  const own = context.clusters.settings;
  const used = project === null ? {} : notOverridden(project.settings, flags, own);
  const settings: ClusterSettings = { ...used, ...given };
  checkSettings(settings);
  const { engine = own.value('engine'), nodes = own.value('nodes'), tempo = own.value('tempo') } = flags;
  const passwordFile = settings['password-file'];
  const defaultFile = (passwordFile ?? flags['password-file'] ?? own.value('password-file')) || undefined;
  if (passwordFile === undefined && defaultFile !== undefined) await warnOfSpace(defaultFile, context);
  return {
    settings,
    defaults: { engine, nodes, tempo, 'password-file': defaultFile },
    password: passwordFile === undefined ? undefined : await readGivenPassword(passwordFile, context),
    ...(project && {
      project: {
        summary: {
          folder: project.folder,
          keys: Object.keys(project.settings),
          data: project.settings.data ?? [],
        },
        usedKeys: Object.keys(used),
      },
    }),
  };
}

/** The values of the file that no flag or variable overrides. A flag also overrides the keys that would contradict it. */
export function notOverridden(
  ofFile: ClusterSettings,
  flags: ClusterSettings,
  settings: Settings,
): ClusterSettings {
  const overridden = [
    ...Object.entries(flags).flatMap(([name, value]) => (value === undefined ? [] : [name])),
    ...settings.list().flatMap(({ name, source }) => (source === 'environment' ? [name] : [])),
    ...(flags.endpoint === false ? ['standalone', 'port', 'bind', 'keep-connections'] : []),
    ...(asksForEndpoint(flags) && ofFile.endpoint === false ? ['endpoint'] : []),
    ...(flags.shards === undefined ? [] : ['standalone']),
    ...(flags.standalone || !canShard(flags.engine ?? 'raft') ? ['shards', 'replicas', 'redirects'] : []),
    ...(flags.tempo === undefined ? [] : ['heartbeat', 'election-timeout']),
  ];
  return Object.fromEntries(Object.entries(ofFile).filter(([key]) => !overridden.includes(key)));
}

export function describeUnapplied({ hint, isRemoved, key, reason }: Difference, verb = 'was not'): string {
  const subject = isRemoved
    ? `"${key}" was removed from ${PROJECT_FILE}, but its default`
    : `"${key}" in ${PROJECT_FILE}`;
  return `${subject} ${verb} applied. ${reason}\n${hint}`;
}

export interface ListedSetting extends Pick<SettingState, 'description'> {
  readonly name: string;
  readonly value: string | number | boolean | readonly string[];
  readonly source: SettingState['source'] | 'project';
}

/** The user's settings with the project's values in place, and then the keys that only a project can have. */
export async function settingsWithin(
  project: DescribedProject | null,
  settings: Settings,
): Promise<readonly ListedSetting[]> {
  const values = new Map<string, ListedSetting['value'] | undefined>(
    project === null ? [] : Object.entries({ ...project.settings, cluster: project.cluster }),
  );
  const common = (await settings.load()).map((setting): ListedSetting => {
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
