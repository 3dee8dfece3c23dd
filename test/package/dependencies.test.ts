/** A library is either bundled or installed with conclave. `.ci/package` checks a real installation. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const read = (file: string): string => readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');

const locked: Readonly<Record<string, { readonly dev?: true; readonly hasInstallScript?: true }>> =
  JSON.parse(read('package-lock.json')).packages;
/** The dependencies and theirs, and conclave itself under an empty name. */
const installed = Object.entries(locked)
  .filter(([, { dev }]) => !dev)
  .map(([folder, facts]) => ({ name: folder.replace(/^.*node_modules\//, ''), ...facts }));

/** The build lists each package that has code in a bundle, above its licence. */
const licenses = read('dist/LICENSES.txt')
  .split(/^-{80}$/m)
  .map((part) => ({
    names: part.match(/^\S+(?= \d\S* \(.+\)$)/gm) ?? [],
    text: part.trim().split('\n\n').slice(1).join('\n'),
  }));
const bundled: readonly string[] = licenses.flatMap(({ names }) => names);

test('no package is both bundled and installed', () => {
  const names = installed.map(({ name }) => name);
  expect(bundled).toEqual(expect.arrayContaining(['@oclif/core', 'conf', 'execa', 'ink', 'react']));
  expect(names).toEqual(expect.arrayContaining(Object.keys(JSON.parse(read('package.json')).dependencies)));
  expect(names.filter((name) => bundled.includes(name))).toEqual([]);
});

test('no installed package has an install script', () => {
  expect(installed.filter(({ hasInstallScript }) => hasInstallScript)).toEqual([]);
  // For a tarball, npm counts `prepare` as one too.
  expect(JSON.parse(read('package.json')).scripts).not.toHaveProperty('prepare');
});

test('each bundled package comes with the text of its licence', () => {
  expect(licenses.filter(({ text }) => !/licen[cs]e|permission|are permitted/i.test(text))).toEqual([]);
});

test.each(['Lua.org, PUC-Rio', 'Emscripten authors', 'Rich Felker'])(
  'the Lua interpreter comes with the copyright and the terms of %s',
  (holder) => {
    const { text } = licenses.find(({ names }) => names.some((name) => name === 'wasmoon-lua5.1'))!;
    expect(text).toMatch(new RegExp(`^Copyright .*${holder}.*\\nPermission is hereby granted`, 'm'));
  },
);
