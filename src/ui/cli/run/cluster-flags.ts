/** The flags that shape the temporary cluster of a command. */
import { custom } from '@oclif/core/flags';
import { checkProtected } from '../../../base/system/bind-address.js';
import type { TemporaryRequest } from '../../../cluster/api/clusters.js';
import { asksForEndpoint } from '../../../cluster/api/endpoint.js';
import { checkSettings } from '../../../cluster/settings/read-settings.js';
import { faultWordsOf } from '../../../contracts/faults/fault-words.js';
import { readFault } from '../../../contracts/faults/plan-fault.js';
import { type ClusterSettings, settingsFor } from '../../../contracts/settings/cluster-settings.js';
import { readGivenPassword, warnOfReaders } from '../clusters/given-password.js';
import { settingFlags } from '../clusters/setting-flags.js';
import type { CommandContext } from '../command-context.js';
import { reading } from '../flags/value-flags.js';

/** Checked before the cluster starts, as far as possible without one. */
const faultFlag = custom<readonly string[]>({
  parse: reading((text) => {
    const words = faultWordsOf(text);
    readFault(words);
    return words;
  }),
});

export const clusterFlags = {
  ...settingFlags('run'),
  fault: faultFlag({
    multiple: true,
    multipleNonGreedy: true,
    description: 'Fault that is in force from the start, as typed after "conclave fault". Can be repeated.',
    helpValue: 'FAULT',
  }),
};

interface ClusterDefaults {
  /** Without it, the `nodes` setting applies. */
  readonly nodes?: number;
  readonly endpoint: boolean;
  /** It applies unless there are shards, or `--endpoint` or `--no-endpoint` is given. */
  readonly standalone: boolean;
}

/** Throws usage errors. */
export async function clusterRequestOf(
  flags: ClusterSettings,
  context: CommandContext,
  defaults: ClusterDefaults,
): Promise<TemporaryRequest> {
  const own = context.clusters.settings;
  const { engine = own.value('engine'), nodes = defaults.nodes ?? own.value('nodes'), sync = false } = flags;
  const given: ClusterSettings = Object.fromEntries(settingsFor('run').map(([name]) => [name, flags[name]]));
  const { bind, endpoint, 'password-file': passwordFile, shards } = given;
  checkSettings({ ...given, engine, nodes });
  checkProtected(bind, passwordFile !== undefined);
  const password = passwordFile === undefined ? undefined : await readGivenPassword(passwordFile, context);
  const warning = warnOfReaders(passwordFile);
  if (warning !== '') context.writeMessage(warning);
  const standalone =
    given.standalone ?? (defaults.standalone && endpoint === undefined && shards === undefined);
  const hasEndpoint = endpoint ?? (standalone || defaults.endpoint || asksForEndpoint(given));
  return { ...given, engine, nodes, sync, standalone, endpoint: hasEndpoint, password, wait: true };
}
