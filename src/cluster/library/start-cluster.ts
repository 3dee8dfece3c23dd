/** Starts clusters for tests. */

import { resolve as resolvePath } from 'node:path';
import { usageError } from '../../base/errors/user-error.js';
import { parsePassword } from '../../base/input/password-file.js';
import { checkProtected } from '../../base/system/bind-address.js';
import { alternatives } from '../../base/text/count.js';
import {
  CLUSTER_SETTINGS,
  type ClusterSettings,
  lackingSettings,
  type Setting,
  settingsFor,
} from '../../contracts/settings/cluster-settings.js';
import { LocalClusters } from '../local/local-clusters.js';
import { checkSettings, parseSettingValue } from '../settings/read-settings.js';
import { requireNumber } from './given-values.js';
import { requireKnown } from './known-options.js';
import { LocalTestCluster } from './local-test-cluster.js';
import type { ClusterOptions } from './test-cluster.js';

/** Does the work of `startCluster`, in the thread that calls it. */
export function startLocalCluster(options: ClusterOptions = {}): Promise<LocalTestCluster> {
  return new Promise((resolve, reject) => {
    const known = settingsFor('library').map(([name, setting]) => optionNameOf(name, setting));
    requireKnown('startCluster', options, [...new Set([...known, 'password', 'timeoutMs'])]);
    const { password, timeoutMs } = options;
    requireNumber('timeoutMs', timeoutMs, 1);
    const settings = settingsOf(options);
    const clusters = LocalClusters.inTemporaryHome();
    const removed = clusters.withTemporary('default', async (start) => {
      const backend = await start({ ...settings, password, wait: true }, new AbortController().signal);
      await new Promise<void>((end) => {
        const stop = (): Promise<void> => {
          end();
          return removed;
        };
        resolve(new LocalTestCluster(backend, clusters.files.folder, timeoutMs, stop));
      });
    });
    removed.catch(reject);
  });
}

/** Such as `electionTimeoutMs` for `election-timeout`. */
export function optionNameOf(name: string, { value }: Setting): string {
  return (
    name.replaceAll(/-(.)/g, (_, letter) => letter.toUpperCase()) +
    (value.type === 'milliseconds' ? 'Ms' : '')
  );
}

/** Checks the options, also for callers without types. */
function settingsOf({ password, ...others }: ClusterOptions): ClusterSettings {
  const options: Readonly<Record<string, unknown>> = others;
  const given = settingsFor('library').flatMap(([name, setting]) => {
    const option = optionNameOf(name, setting);
    return options[option] === undefined ? [] : [[name, readOption(option, setting, options[option])]];
  });
  const settings: ClusterSettings = {
    nodes: CLUSTER_SETTINGS.nodes.default,
    ...Object.fromEntries(given),
  };
  if (
    password !== undefined &&
    (typeof password !== 'string' || parsePassword(Buffer.from(password), 'The option password') !== password)
  )
    throw usageError('USAGE', 'password must be one line of text.');
  checkSettings(settings, (name, value) =>
    value === undefined ? name : `${name}: ${JSON.stringify(value)}`,
  );
  requireEngine(settings);
  checkProtected(settings.bind, password !== undefined, { bind: 'bind', password: 'the option password' });
  return settings;
}

/** A test must not pass without the options that it is meant to try, and a library has no place for a warning. */
function requireEngine(settings: ClusterSettings): void {
  const { engine = CLUSTER_SETTINGS.engine.default, shards } = settings;
  // A temporary cluster never syncs in the background: there, `sync: false` only allows it to skip the syncs.
  const lacking = lackingSettings({ ...settings, sync: undefined }, engine, shards !== undefined);
  const name = settings['etcd-binary'] !== undefined && engine !== 'etcd' ? 'etcd-binary' : lacking[0];
  if (name === undefined) return;
  const option = optionNameOf(name, CLUSTER_SETTINGS[name]);
  throw usageError('WRONG_ENGINE', `The engine ${engine} has no option ${option}.`, `Leave out ${option}.`);
}

function readOption(option: string, setting: Setting, given: unknown): unknown {
  const { value } = setting;
  const refuse = (expected: string, code = 'USAGE'): never => {
    throw usageError(code, `${option} must be ${expected}, not ${JSON.stringify(given)}.`);
  };
  if (value.type === 'switch') return typeof given === 'boolean' ? given : refuse('true or false');
  if (value.type === 'choice')
    return value.choices.includes(String(given)) ? given : refuse(alternatives(value.choices));
  if (value.type === 'files')
    return [given]
      .flat()
      .map((file) =>
        typeof file === 'string' && file !== '' ? resolvePath(file) : refuse('a path or a list of paths'),
      );
  // The text of an array is its items with commas between them, as in a list of zones.
  if (value.type === 'size' || !('minimum' in value)) return parseSettingValue(setting, String(given));
  const isInRange =
    Number.isInteger(given) && Number(given) >= value.minimum && Number(given) <= value.maximum;
  return isInRange ? given : refuse(`a whole number from ${value.minimum} to ${value.maximum}`, 'BAD_NUMBER');
}
