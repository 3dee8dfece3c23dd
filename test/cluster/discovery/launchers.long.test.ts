/** Which command lines lose conclave's variables on their way, and which lines `init` suggests. */

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { PLACEHOLDERS } from '../../../src/cluster/api/environment.js';
import { launcherProblems } from '../../../src/cluster/discovery/launchers.js';
import { formatNextStep } from '../../../src/ui/cli/init/next-step.js';
import { launchLine } from '../../../src/ui/cli/notes/launcher-text.js';
import { fakeProgram, HANGS } from '../../fake-program.js';
import { hasProgram } from '../../process/cluster.js';
import { type Files, folderWith } from './folder-with.js';

const scripts = (lines: object, more = {}): Files => ({
  'package.json': JSON.stringify({ scripts: lines, ...more }),
});
const turbo = (config = {}): Files => ({
  'turbo.json': JSON.stringify({ tasks: { test: {}, dev: {} }, ...config }),
});
const DOTENV = { '.env': 'REDIS_URL=redis://localhost' };

function curesFor(files: Files, line: string, mapped: readonly string[] = []): readonly string[] {
  const names = [...PLACEHOLDERS, 'CONCLAVE_HOME', ...mapped];
  return launcherProblems(folderWith(files), line.split(' '), names).map((one) => launchLine(one, 'tests'));
}

function setVariable(name: string, value: string): void {
  vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}

test.each([
  ['npx turbo run test', {}, 'npx turbo run test --env-mode=loose'],
  ['pnpm turbo test -- --env-mode=loose', {}, 'pnpm turbo test --env-mode=loose -- --env-mode=loose'],
  ['npm test', { test: 'turbo run test' }, 'npm test -- --env-mode=loose'],
  ['yarn test', { test: 'cross-env A=1 turbo --filter web test' }, 'yarn test --env-mode=loose'],
  ['npm t', { test: 'npm run all', all: 'dotenv -- turbo test' }, 'env TURBO_ENV_MODE=loose npm t'],
  ['npm test', { test: 'turbo run test && echo done' }, 'env TURBO_ENV_MODE=loose npm test'],
  ['npm test', { test: 'concurrently "npm:all"', all: 'turbo test' }, 'env TURBO_ENV_MODE=loose npm test'],
  ['npm test', { test: 'turbo run test --env-mode strict' }, 'npx turbo run test --env-mode=loose'],
])('%s with the scripts %j goes through Turborepo', (line, lines, cure) => {
  expect(curesFor({ ...turbo(), ...scripts(lines) }, line)).toEqual([`conclave run --project -- ${cure}`]);
});

test.each<[string, string, Files?]>([
  ['the script does not use it', 'vitest # turbo run test'],
  ['it only builds', 'turbo run build --filter web && vitest'],
  ['it runs no task', 'turbo prune web'],
  ['the script calls itself', 'npm test; npm test'],
  ['the script has the flag', 'turbo run test --env-mode loose'],
  ['the script sets the variable', 'TURBO_ENV_MODE=loose turbo run test'],
  ['the mode is loose', 'turbo test', turbo({ envMode: 'loose' })],
  ['it is version 1', 'turbo run test', { 'turbo.json': '{ "pipeline": { "test": {} } } // old' }],
  ['a pattern covers them', 'turbo test', turbo({ globalPassThroughEnv: ['REDIS_*'] })],
  ['the parts are listed', 'turbo test', turbo({ globalEnv: ['REDIS_HOST', 'REDIS_PORT'] })],
  ['the task lists the URL', 'turbo test', turbo({ tasks: { 'web#test': { env: ['REDIS_URL'] } } })],
  [
    'a workspace lists it',
    'turbo test',
    { 'apps/web/turbo.json': '{ "extends": ["//"], "tasks": { "test": { "passThroughEnv": ["*"] } } }' },
  ],
])('Turborepo is no problem if %s', (_, line, files) => {
  expect(curesFor({ ...turbo(), ...scripts({ test: line }), ...files }, 'npm test')).toEqual([]);
});

test('Turborepo is no problem if the environment makes it loose', () => {
  setVariable('TURBO_ENV_MODE', 'loose');
  expect(curesFor(turbo(), 'turbo run test')).toEqual([]);
});

test.each<[object, Files, number]>([
  [{ globalEnv: ['REDIS_URL'] }, {}, 1],
  [{ globalEnv: ['CACHE_URL'] }, {}, 0],
  [{ globalEnv: ['CACHE_URL'] }, DOTENV, 1],
  [{ globalEnv: ['*_URL'] }, DOTENV, 0],
  [{ globalEnv: ['*', '!CACHE_*'] }, {}, 1],
  [{ tasks: { test: {}, dev: { env: ['*'] } } }, {}, 1],
])('the lists %j must cover the variables that the project uses in %j', (config, files, count) => {
  expect(curesFor({ ...turbo(config), ...files }, 'turbo run test', ['CACHE_URL'])).toHaveLength(count);
});

test.each([
  ['foreman start', 'foreman run conclave run --project -- foreman start -e /dev/null'],
  ['bin/dev', 'foreman run conclave run --project -- bin/dev -e /dev/null'],
  ['foreman run rspec spec', 'foreman run conclave run --project -- rspec spec'],
  ['npm start', 'npx nf run -- conclave run --project -- npm start -- -e /dev/null'],
])('%s lays .env over the variables only if that sets one of them', (line, cure) => {
  const files = {
    ...scripts({ start: 'nf start' }),
    'bin/dev': '#!/usr/bin/env sh\nexec foreman start -f Procfile.dev "$@"\n',
  };
  expect(curesFor({ ...files, ...DOTENV }, line)).toEqual([cure]);
  expect(curesFor({ ...files, ...DOTENV }, cure.replace(/.*--project -- /, ''))).toEqual([]);
  expect(curesFor({ ...files, '.env': '# REDIS_URL=redis://localhost\nPORT=1' }, line)).toEqual([]);
});

test('artisan counts as a problem if PHP hangs', () => {
  const php = fakeProgram('php', HANGS);
  setVariable('PATH', `${dirname(php)}:${process.env.PATH}`);
  expect(curesFor(DOTENV, 'php artisan serve')).toHaveLength(1);
  expect(existsSync(php)).toBe(true);
});

test.skipIf(!hasProgram('php'))(
  'artisan is a problem only if it serves, and PHP fills $_ENV (needs php)',
  () => {
    const files = {
      ...DOTENV,
      'composer.json': '{ "scripts": { "dev": ["npx concurrently \\"php artisan serve\\""] } }',
    };
    const cure = ['conclave run --project -- php artisan serve --no-reload'];
    setVariable('PHPRC', folderWith({ 'php.ini': 'variables_order=EGPCS' }));
    expect(curesFor(files, 'php artisan serve')).toEqual(cure);
    expect(curesFor(files, 'composer run dev')).toEqual(cure);
    expect(curesFor(files, 'php artisan serve --no-reload')).toEqual([]);
    expect(curesFor(files, 'php artisan test')).toEqual([]);
    expect(curesFor({}, 'php artisan serve')).toEqual([]);
    setVariable('PHPRC', folderWith({ 'php.ini': 'variables_order=GPCS' }));
    expect(curesFor(files, 'php artisan serve')).toEqual([]);
  },
);

test.each<[Files, string, string]>([
  [{}, 'conclave dev -- COMMAND', 'COMMAND'],
  [scripts({ test: 'echo "Error: no test specified"' }), 'conclave dev -- COMMAND', 'COMMAND'],
  [scripts({ start: 'node .', test: 'jest' }), 'conclave dev -- npm start', 'npm test'],
  [{ ...scripts({ dev: 'vite', test: 'jest' }), 'yarn.lock': '' }, 'conclave dev -- yarn dev', 'yarn test'],
  [
    { ...turbo(), ...scripts({ dev: 'turbo dev' }) },
    'conclave dev -- npm run dev -- --env-mode=loose',
    'npx turbo run test --env-mode=loose',
  ],
  [
    { ...turbo({ envMode: 'loose' }), ...scripts({ dev: 'turbo dev', test: 'turbo test' }) },
    'conclave dev -- npm run dev',
    'npm test',
  ],
  [{ artisan: '' }, 'conclave dev -- php artisan serve --no-reload', 'php artisan test'],
  [
    { 'Procfile.dev': '' },
    'foreman run conclave dev -- foreman start -f Procfile.dev -e /dev/null',
    'COMMAND',
  ],
  [
    { Procfile: '', ...scripts({}, { devDependencies: { foreman: '3' } }) },
    'npx nf run -- conclave dev -- nf start -e /dev/null',
    'COMMAND',
  ],
])('for %j, init suggests lines that exist and work', (files, dev, tests) => {
  expect(
    formatNextStep(folderWith(files), [], (_, text) => text)
      .split('\n')
      .slice(-3, -1),
  ).toEqual([
    `Run your application with: ${dev}`,
    `Run your tests with:       conclave run --project -- ${tests}`,
  ]);
});
