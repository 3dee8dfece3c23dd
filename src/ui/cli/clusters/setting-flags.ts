/** The flags that set the settings of a cluster, for every command that starts one. */

import { boolean, custom } from '@oclif/core/flags';
import type { Flag } from '@oclif/core/interfaces';
import { usageError } from '../../../base/errors/user-error.js';
import { isAddressList } from '../../../cluster/api/environment.js';
import { environmentNameOf } from '../../../cluster/api/settings.js';
import { checkZones, type ZoneFlags } from '../../../cluster/api/zones.js';
import { parseSettingValue } from '../../../cluster/settings/read-settings.js';
import type { EngineName } from '../../../contracts/report/engines.js';
import {
  CLUSTER_SETTINGS,
  type ClusterSettingName,
  type ClusterSettings,
  lackingSettings,
  type SettableBy,
  type Setter,
  type Setting,
  settingsFor,
} from '../../../contracts/settings/cluster-settings.js';
import type { ZoneSettings } from '../../../contracts/zones/zone-delay.js';
import { flagSource } from '../flags/flag-source.js';
import { clusterOf, type Invocation, ignored, type Rule } from '../flags/ignored-flags.js';
import { NODES_FLAG } from '../flags/shared-flags.js';
import { reading } from '../flags/value-flags.js';

type SettingFlag<Name extends ClusterSettingName> = Flag<ClusterSettings[Name]>;

const PLACEHOLDERS = {
  count: 'COUNT',
  port: 'PORT',
  milliseconds: 'MS',
  size: 'SIZE',
  text: 'TEXT',
  address: 'ADDRESS',
  file: 'FILE',
  files: 'FILE',
  zones: 'ZONES',
  delays: 'DELAYS',
};

/** What only Raft has, as messages call it, and the flag that asks for it. */
const RAFT_SETTINGS = {
  'lease-reads': { noun: 'read leases', flag: '--lease-reads' },
  'adaptive-heartbeat': { noun: 'an adaptive heartbeat', flag: '--adaptive-heartbeat' },
  sync: { noun: 'background syncs', flag: '--no-sync' },
} as const;
type RaftSetting = keyof typeof RAFT_SETTINGS;

const engineOf = ({ clusters, flags }: Invocation): EngineName =>
  (flags.engine as EngineName | undefined) ?? clusters().settings.value('engine');
const choosesEtcd = (line: Invocation): boolean => engineOf(line) === 'etcd';
const lacks = (name: RaftSetting, line: Invocation): boolean =>
  lackingSettings({ [name]: line.flags[name] === true }, engineOf(line), false).length > 0;
export const awaitsData = (line: Invocation): boolean =>
  clusterOf(line)?.operations.some(({ kind }) => kind === 'load') ?? true;

/** `isTemporary`: the command always creates its cluster. */
function ignoredWhen(name: ClusterSettingName, isTemporary: boolean): readonly Rule[] {
  // An existing cluster or a project may have chosen the engine.
  const isChosenHere = (line: Invocation): boolean =>
    isTemporary ||
    (clusterOf(line) === null &&
      (line.flags.engine !== undefined || line.clusters().settings.project === null));
  if (name === 'etcd-binary')
    return [['it needs --engine etcd.', (line) => isChosenHere(line) && !choosesEtcd(line)]];
  // A cluster that lasts says itself what it lacks, and only once.
  if (name === 'sync' && isTemporary) return [['etcd always syncs its writes.', choosesEtcd]];
  if ((name === 'lease-reads' || name === 'adaptive-heartbeat') && isTemporary)
    return [['it needs Raft.', (line) => lacks(name, line)]];
  if (name !== 'data' || isTemporary) return [];
  return [
    [
      'it fills only a new cluster. To add to this one, use "import"; to start over, use "reset".',
      (line) => !awaitsData(line),
    ],
  ];
}

/** For a check, which must not pass without the settings that it was asked to test. Throws a usage error. */
export function requireSettings(settings: Pick<ClusterSettings, RaftSetting>, engine: EngineName): void {
  const [lacking] = lackingSettings(settings, engine, false);
  if (lacking === undefined) return;
  const { flag, noun } = RAFT_SETTINGS[lacking as RaftSetting];
  throw usageError('WRONG_ENGINE', `Only Raft has ${noun}.`, `Leave out ${flag}.`);
}

/** For a check that starts its own clusters. `nodes` is left out if it is not known yet. Throws a usage error. */
export function requireZones(flags: ZoneFlags, engines: readonly EngineName[], nodes?: number): ZoneSettings {
  const { zones, 'zone-delay': zoneDelay } = flags;
  const { refusedBy }: Setting = CLUSTER_SETTINGS.zones;
  const refusal = engines.map((engine) => refusedBy?.[engine]).find(Boolean);
  if (refusal !== undefined && (zones ?? zoneDelay) !== undefined)
    throw usageError('USAGE', refusal, 'Leave out --zones and --zone-delay, or use only raft or paxos.');
  const settings = { ...(zones !== undefined && { zones }), ...(zoneDelay !== undefined && { zoneDelay }) };
  checkZones(settings, nodes);
  return settings;
}

export function settingFlags<Who extends Setter>(
  setter: Who,
): { readonly [Name in SettableBy<Who>]: SettingFlag<Name> } {
  return Object.fromEntries(
    settingsFor(setter).map(([name]) => [
      name,
      { ...settingFlag(name, setter), ...ignored(...ignoredWhen(name, setter === 'run')) },
    ]),
  ) as never;
}

/** `description` replaces that of the table. */
export function settingFlag<Name extends ClusterSettingName>(
  name: Name,
  setter: Setter = 'up',
  description?: string,
): SettingFlag<Name> {
  const setting: Setting = CLUSTER_SETTINGS[name];
  const { descriptionFor, hasVariable, value } = setting;
  const common = {
    description: description ?? descriptionFor?.[setter] ?? setting.description,
    ...((hasVariable === 'all' || (hasVariable && setter !== 'run')) && { env: environmentNameOf(name) }),
  };
  if (value.type === 'switch') return boolean({ ...common, allowNo: value.isNegatable ?? false }) as never;
  const read = reading((text) => parseSettingValue(setting, text));
  return custom<unknown>({
    parse: async (text, context, flag) =>
      flagSource(flag, context.argv) === 'CONCLAVE_NODES' && isAddressList(text)
        ? undefined
        : read(text, context, flag),
    ...common,
    ...(name === 'nodes' && NODES_FLAG),
    ...(value.type === 'choice' ? { options: value.choices } : { helpValue: PLACEHOLDERS[value.type] }),
    ...(value.type === 'files' && ({ multiple: true, multipleNonGreedy: true } as object)),
  })() as never;
}
