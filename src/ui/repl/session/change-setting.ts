/** Shows or changes a setting of the session, such as `.mode` and `.at`. */

import { suggest } from '../../../base/errors/did-you-mean.js';
import { UserError, usageError } from '../../../base/errors/user-error.js';
import { readFrom } from '../../../base/errors/wrong-value.js';
import { nodeNamesOf } from '../../../cluster/api/backend.js';
import { refuseMissingProxy } from '../../../cluster/api/selectors.js';
import { requireZone, zoneSelectorOf } from '../../../contracts/zones/zones.js';
import type { OutputFile } from '../../cli/output-file.js';
import { beginAnswerFile } from './answer-file.js';
import type { RedisLine } from './redis-line.js';
import type { Run } from './run.js';
import type { SessionOptions } from './session-options.js';
import { definitionOf } from './settings.js';

/** Settings that determine the connection of a command. */
const CONNECTION_SETTINGS = ['cluster', 'consistency', 'at', 'timeout'];
/** Values of `.at` that are not node names. */
const ANY_NODE = ['any', 'leader', 'random'];

export async function changeSetting(
  run: Run,
  { name, values }: { readonly name: string; readonly values: readonly string[] },
  options: SessionOptions,
  redis: RedisLine,
): Promise<void> {
  const definition = definitionOf(name);
  const { settings } = options;
  const { cluster } = settings;
  const [value, ...more] = values;
  if (more.length > 0) {
    throw usageError('USAGE', `".${name}" takes one value.`, `Usage: .${name} ${definition.usage}`);
  }
  const isJson = settings.mode === 'json';
  let file: OutputFile | undefined;
  if (value !== undefined) {
    if (redis.boundTo !== null && CONNECTION_SETTINGS.includes(name)) throw connectionBoundError(name);
    if (name === 'cluster' && value !== cluster && run.switchCluster !== undefined)
      return run.switchCluster(value);
    if (name === 'at') checkNode(options, value);
    if (name === 'output' && value !== 'screen') file = await beginAnswerFile(value, run, isJson);
    readFrom(`.${name}`, file?.name ?? value, (text) => definition.set(settings, text));
    if (name === 'cluster') settings.at = null;
    if (name === 'consistency')
      redis.dropSetup((command) => command === 'READONLY' || command === 'READWRITE');
    const dropped = settings.cluster === cluster ? [] : redis.dropSetup(() => true);
    if (dropped.length > 0)
      run.remark(`What you set with ${dropped.join(', ')} does not apply to this cluster.`);
  }
  const shown = definition.show(settings);
  // Showing a setting is an answer; changing it is only a remark.
  if (value === undefined || settings.mode === 'json')
    run.writeText(`${name} ${shown}\n`, { [name]: shown, replaced: file?.replaced });
  else run.writeMessage(`${name} ${shown}\n`);
}

function connectionBoundError(name: string): UserError {
  return new UserError(
    'CONNECTION_BOUND',
    `Cannot change ".${name}" now: the state that MULTI or WATCH set on the connection would be lost.`,
    'End the transaction with EXEC or DISCARD, or the watch with UNWATCH.',
  );
}

function checkNode({ clusters, settings }: SessionOptions, value: string): void {
  const backend = clusters.find(settings.cluster);
  if (backend === null || ANY_NODE.includes(value)) return;
  const names = nodeNamesOf(backend);
  if (names.includes(value)) return;
  const zone = zoneSelectorOf(value);
  if (zone !== null) return void requireZone(zone, [...(backend.zones?.keys() ?? [])]);
  if (backend.proxy === undefined) refuseMissingProxy(value, names);
  throw usageError(
    'UNKNOWN_NODE',
    `.at: There is no node "${value}".`,
    suggest(value, [...names, ...ANY_NODE]),
  );
}
