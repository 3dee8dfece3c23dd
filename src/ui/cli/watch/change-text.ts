/** The changes of a watch, for people and for programs. */
import { toJsonField } from '../../../base/text/binary-text.js';
import type { Paint } from '../../../base/text/paint.js';
import { toPrintable, visible } from '../../../base/text/printable.js';
import type { KeyChange, WatchState } from '../../../cluster/api/changes.js';

/** Fields are separated by tabs, which a key or value never shows. */
export function changeLine({ key, revision, type, value }: KeyChange, paint: Paint): string {
  const texts = [key, value].flatMap((text) => (typeof text === 'string' ? toPrintable(text) : []));
  return `${[paint('dim', String(revision)), paint(type === 'put' ? 'green' : 'red', type), ...texts].join('\t')}\n`;
}

export function changeToJson({ initial, key, revision, type, value }: KeyChange): object {
  const valueField = value === undefined ? {} : toJsonField('value', value);
  return { revision, type, ...toJsonField('key', key), ...valueField, ...(initial && { initial }) };
}

export function stateLine(state: WatchState): string {
  return state.kind === 'live'
    ? `Watching on ${state.node}, after revision ${state.revision}.\n`
    : `Looking for another node: ${visible(state.reason)}\n`;
}
