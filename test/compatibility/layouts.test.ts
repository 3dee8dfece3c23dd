/** No byte layout changes by accident. `layouts.json` is no snapshot on purpose: `vitest -u` must not rewrite it. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { FORMATS } from '../../src/contracts/versions/formats.js';
import { partsOfCheckpoint } from '../../src/server/wal/shared/checkpoint.js';
import { decodeParts, type Part } from '../../src/server/wal/shared/parts.js';
import { restored, snapshotOf } from '../server/store/machine.js';
import { LAYOUTS, PARTS } from './layouts.js';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
/** The first versions of the parts and of the store are no longer written. */
const {
  'parts of the shared log, in a checkpoint': FIRST_PARTS = '',
  'store, version 1': FIRST_STORE = '',
  ...RECORDED
}: Record<string, string> = JSON.parse(read('layouts.json'));
const ADVICE =
  'raise the version in src/contracts/versions/formats.ts, keep reading the old layout, then update layouts.json';

test.each(Object.keys({ ...RECORDED, ...LAYOUTS }))('the layout of "%s" is unchanged', (name) => {
  expect(Buffer.from(LAYOUTS[name] ?? []).toString('hex'), ADVICE).toBe(RECORDED[name]);
});

test('the parts of a shared log of version 1 are still read', () => {
  const shown = (part: Part): unknown => ({
    ...part,
    entries: part.entries.map(({ index, term, kind, data }) => [index, term, kind, [...data]]),
  });
  const parts = [...decodeParts(partsOfCheckpoint(Buffer.from(FIRST_PARTS, 'hex'), 'folder'))];
  expect(parts.map(([part]) => shown(part))).toEqual(PARTS.map(shown));
});

test('a store of version 1 is still read', () => {
  expect(snapshotOf(restored(Buffer.from(FIRST_STORE, 'hex'))).toString('hex')).toBe(RECORDED.store);
});

test.each(Object.values(FORMATS))('the manual lists $title with version $version', ({ title, version }) => {
  expect(read('../../docs/internals/formats.md')).toMatch(new RegExp(`^\\| ${title} +\\| ${version} `, 'm'));
});
