/** Formats the owners of keys, as a table or as JSON. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { toBytes, toJsonField } from '../../../base/text/binary-text.js';
import type { Paint } from '../../../base/text/paint.js';
import { formatJson, toPrintable, toPrintableText } from '../../../base/text/printable.js';
import { formatFittingTable } from '../../../base/text/table.js';
import type { Location, Ring } from '../../../protocols/ring/index.js';
import { withRingErrors } from './ring-errors.js';

export interface Placed extends Location {
  readonly key: BinaryString;
  readonly preferenceList: readonly string[];
}

/** `replicas`: a positive integer. */
export function place(ring: Ring, key: BinaryString, replicas: number): Placed {
  const bytes = toBytes(key);
  return withRingErrors(() => ({
    key,
    ...ring.locate(bytes),
    preferenceList: ring.preferenceList(bytes, replicas),
  }));
}

export function placedToJson({ key, hash, token, owner, preferenceList }: Placed): string {
  return formatJson({ ...toJsonField('key', key), hash, token, owner, preferenceList });
}

export function formatPlaced(
  placed: readonly Placed[],
  paint: Paint,
  width = Number.POSITIVE_INFINITY,
  zones?: Ring['zones'],
): string {
  const columns = [
    { title: 'KEY' },
    { title: 'HASH', alignRight: true },
    { title: 'TOKEN', alignRight: true },
    { title: 'OWNER' },
    { title: 'PREFERENCE LIST' },
  ];
  return formatFittingTable(
    columns,
    placed.map(({ key, hash, token, owner, preferenceList }) => [
      toPrintable(key),
      String(hash),
      String(token),
      paint('bold', toPrintableText(owner)),
      preferenceList.map((node) => toPrintableText(zones ? `${node} (${zones[node]})` : node)).join(', '),
    ]),
    width,
    ['TOKEN', 'HASH'],
  );
}

/** Explains a token that is smaller than its key's hash; empty if there is none. */
export function wrapText(placed: readonly Placed[]): string {
  return placed.some(({ hash, token }) => token < hash)
    ? 'A hash above the largest token wraps around to the smallest token.\n'
    : '';
}

/** A sentence for each key whose owner is down, unless no node is left to stand in. */
export function standInText(ring: Ring, keys: readonly BinaryString[], down: readonly string[]): string {
  const sentences = keys.map((key) => {
    const [owner = '', ...others] = place(ring, key, ring.nodes.length).preferenceList;
    const standIn = others.find((node) => !down.includes(node));
    return down.includes(owner) && standIn !== undefined
      ? `${toPrintable(key)} belongs to ${owner}, which is down, so ${standIn} stands in.\n`
      : '';
  });
  return sentences.join('');
}
