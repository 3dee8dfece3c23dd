/** What `diff --json` prints. Elements have the form that `get --json` gives them. */
import { toJsonField } from '../../../base/text/binary-text.js';
import type { Element } from '../../../contracts/archive/elements.js';
import type { Comparison, KeyDifference, KeyState } from '../../../contracts/past/past.js';
import { elementToJson } from '../keys/shown-collection.js';
import { momentToJson } from '../points/point.js';

/** The words of the elements of a stream that are no entries. */
const STREAM_FIELDS: Readonly<Record<string, readonly string[]>> = {
  group: ['group'],
  consumer: ['group', 'consumer'],
  pending: ['group', 'id', 'consumer', 'deliveries', 'deliveredAtMs'],
  state: ['lastId', 'entriesAdded', 'maxDeletedId'],
  position: ['group', 'lastDeliveredId', 'entriesRead'],
};

export function comparisonToJson({ added, changed, prefixes, removed, since, until }: Comparison): object {
  return {
    since: momentToJson(since),
    until: momentToJson(until),
    added,
    removed,
    changed,
    prefixes: prefixes.map(({ prefix, ...counts }) => ({ ...toJsonField('prefix', prefix), ...counts })),
  };
}

export function changeOf({
  after,
  before,
}: {
  readonly before: unknown;
  readonly after: unknown;
}): 'added' | 'removed' | 'changed' {
  return before === null ? 'added' : after === null ? 'removed' : 'changed';
}

export function differenceToJson(difference: KeyDifference): unknown {
  const { after, before, database, elementCount, elements, key } = difference;
  return {
    database,
    ...toJsonField('key', key),
    change: changeOf(difference),
    before: stateToJson(before),
    after: stateToJson(after),
    elementCount,
    elements: elements.map((one) => ({
      change: changeOf(one),
      before: toJson(before, one.before),
      after: toJson(after, one.after),
    })),
  };
}

function stateToJson(state: KeyState | null): unknown {
  if (state === null) return null;
  const { value, ...rest } = state;
  return { ...rest, ...(value !== undefined && toJsonField('value', value)) };
}

function toJson(state: KeyState | null, element: Element | null): unknown {
  if (state === null || element === null || state.type === 'string') return null;
  const [first = '', ...rest] = element;
  if (state.type === 'list') return { index: Number(first), ...toJsonField('value', rest[0] ?? '') };
  if (state.type === 'zset') return elementToJson('zset', element.toReversed());
  if (state.type === 'hash' && rest.length > 1)
    return { ...elementToJson('hash', element), expiresAtMs: Number(rest[1]) };
  if (state.type !== 'stream') return elementToJson(state.type, element);
  const fields = STREAM_FIELDS[first]?.map((name, at) => toJsonField(name, rest[at] ?? '')) ?? [
    elementToJson('stream', rest),
  ];
  return Object.assign({ kind: first }, ...fields);
}
