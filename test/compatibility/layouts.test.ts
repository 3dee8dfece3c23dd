/** No byte layout changes by accident. `layouts.json` is no snapshot on purpose: `vitest -u` must not rewrite it. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { FORMATS } from '../../src/contracts/versions/formats.js';
import { LAYOUTS } from './layouts.js';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const RECORDED: Readonly<Record<string, string>> = JSON.parse(read('layouts.json'));
const ADVICE =
  'raise the version in src/contracts/versions/formats.ts, keep reading the old layout, then update layouts.json';

test.each(Object.keys({ ...RECORDED, ...LAYOUTS }))('the layout of "%s" is unchanged', (name) => {
  expect(Buffer.from(LAYOUTS[name] ?? []).toString('hex'), ADVICE).toBe(RECORDED[name]);
});

test.each(Object.values(FORMATS))('UPGRADING.md lists $title with version $version', ({ title, version }) => {
  expect(read('../../docs/UPGRADING.md')).toMatch(new RegExp(`^\\| ${title} +\\| ${version} `, 'm'));
});
