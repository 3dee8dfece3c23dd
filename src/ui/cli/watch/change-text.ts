/** The changes of a watch, for people and for programs. */

import { toJsonField } from '../../../base/text/binary-text.js';
import type { Paint } from '../../../base/text/paint.js';
import { toPrintable, visible } from '../../../base/text/printable.js';
import { type KeyChange, revisionText, type WatchState } from '../../../cluster/api/changes.js';
import { processName } from '../../../contracts/members/proxy-name.js';

/** Fields are separated by tabs, which a key or value never shows. */
export function changeLine(change: KeyChange, paint: Paint): string {
  const { key, type, value } = change;
  const texts = [key, value].flatMap((text) => (typeof text === 'string' ? toPrintable(text) : []));
  return `${[paint('dim', revisionText(change)), paint(type === 'put' ? 'green' : 'red', type), ...texts].join('\t')}\n`;
}

export function changeToJson({ initial, key, position, revision, shard, type, value }: KeyChange): object {
  const valueField = value === undefined ? {} : toJsonField('value', value);
  const place = { ...(shard !== undefined && { shard }), ...(position && { position: position.join(',') }) };
  return { revision, type, ...toJsonField('key', key), ...valueField, ...(initial && { initial }), ...place };
}

export function stateLine(state: WatchState): string {
  if (state.kind === 'lost') return `Looking for another node: ${visible(state.reason)}\n`;
  return state.revisions === undefined
    ? `Watching on ${processName(state.node)}, after revision ${state.revision}.\n`
    : `Watching ${state.revisions.length} shards on ${processName(state.node)}.\n`;
}
