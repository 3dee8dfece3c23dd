/** The flags that set the settings of a cluster, for every command that starts one. */

import { boolean, custom } from '@oclif/core/flags';
import type { Flag } from '@oclif/core/interfaces';
import { isAddressList } from '../../../cluster/api/environment.js';
import { environmentNameOf } from '../../../cluster/api/settings.js';
import { parseSettingValue } from '../../../cluster/settings/read-settings.js';
import {
  CLUSTER_SETTINGS,
  type ClusterSettingName,
  type ClusterSettings,
  type SettableBy,
  type Setter,
  type Setting,
  settingsFor,
} from '../../../contracts/settings/cluster-settings.js';
import { flagSource } from '../flags/flag-source.js';
import { reading } from '../flags/value-flags.js';

type SettingFlag<Name extends ClusterSettingName> = Flag<ClusterSettings[Name]>;

const PLACEHOLDERS = {
  count: 'COUNT',
  port: 'PORT',
  milliseconds: 'MS',
  size: 'SIZE',
  address: 'ADDRESS',
  file: 'FILE',
  files: 'FILE',
};

export function settingFlags<Who extends Setter>(
  setter: Who,
): { readonly [Name in SettableBy<Who>]: SettingFlag<Name> } {
  return Object.fromEntries(settingsFor(setter).map(([name]) => [name, settingFlag(name, setter)])) as never;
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
    ...(value.type === 'choice' ? { options: value.choices } : { helpValue: PLACEHOLDERS[value.type] }),
    ...(value.type === 'files' && ({ multiple: true, multipleNonGreedy: true } as object)),
  })() as never;
}
