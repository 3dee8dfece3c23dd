/** Draws Compose and `.env` files, and compares what `init` reads in them with what Compose and dotenv resolve. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These are the references of .env and Compose files.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { config } from 'dotenv';
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import { INIT_REACH } from '../../../src/cluster/discovery/limits.js';
import { readProjectSettings } from '../../../src/cluster/discovery/project-settings.js';
import { surveyOf, surveyProject } from '../../../src/cluster/discovery/survey.js';
import { NPM_PACKAGES } from '../../applications/programs.js';
import { hasProgram } from '../../process/cluster.js';
import { IS_CAMPAIGN, TEST_SEED } from '../../seed.js';
import { folderWith } from './folder-with.js';

const PROJECTS = IS_CAMPAIGN ? 200 : 30;
const EXPAND = join(NPM_PACKAGES, 'dotenv-expand');
const NAMES = ['A', 'B', 'C', 'D'];
const ENV_FILES = ['one.env', 'settings/two.env'];

/** The loaders of `.env` files agree on these. */
const NUMBERS = [
  '1',
  '2',
  '${N}',
  '$M',
  '${N:-4}',
  '${EMPTY:-5}',
  '${UNSET-6}',
  '${UNSET:-${M:-7}}',
  '${N:+8}',
];
const COMPOSE_NUMBERS = [...NUMBERS, '${EMPTY-9}', '${EMPTY+10}', '${EMPTY:+11}', '${N-12}'];

interface Resolved {
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly command?: readonly string[] | null;
  readonly ports?: readonly { readonly published?: string }[];
}

function some<Item>(random: Random, items: readonly Item[]): readonly Item[] {
  return random.sample(items, random.integer(0, items.length));
}

function drawAddress(random: Random, numbers: readonly string[]): string {
  const host = random.pick(['cache', 'cache:6379', ':${UNSET}@cache', '${H:-cache}', 'far.example']);
  return random.chance(0.1) ? 'amqp://queue' : `redis://${host}/${random.pick(numbers)}`;
}

/** `addresses` are the names that get one. The others are for references. */
function drawDotenv(random: Random, addresses: readonly string[], numbers: readonly string[]): string {
  const values = [
    ...some(random, [
      ['N', random.pick(['3', '13', ''])],
      ['M', random.pick(['14', '${N:-15}'])],
      ['H', random.pick(['cache', 'far.example'])],
      ['EMPTY', ''],
    ]),
    ...addresses.map((name) => [name, drawAddress(random, numbers)]),
  ];
  const lines = random.sample(values, values.length).map(([name, value]) => {
    const quote = random.pick(['', '', '"', "'"]);
    const comment = value !== '' && random.chance(0.2) ? ' # note' : '';
    return `${random.pick(['', '', 'export '])}${name}=${quote}${value}${quote}${comment}`;
  });
  return `${lines.join('\n')}\n`;
}

function drawEnvironment(random: Random, isFirst: boolean): string {
  const names = some(random, [...NAMES, 'N']);
  const drawValue = (name: string): string =>
    name === 'N' ? random.pick(['0', '']) : drawAddress(random, COMPOSE_NUMBERS);
  const tag = isFirst ? '' : random.pick(['', '', '', '!override ', '!reset ']);
  if (random.chance(0.5))
    return (
      tag + JSON.stringify(names.map((name) => (random.chance(0.15) ? name : `${name}=${drawValue(name)}`)))
    );
  const special = isFirst || tag !== '' ? ['null'] : ['null', '!reset null'];
  const fields = names.map(
    (name) => `${name}: ${random.chance(0.2) ? random.pick(special) : `"${drawValue(name)}"`}`,
  );
  return `${tag}{ ${[...(random.chance(0.3) && tag === '' ? ['<<: *shared'] : []), ...fields].join(', ')} }`;
}

function drawDocument(random: Random, isFirst: boolean): string {
  const maybe = (line: string): readonly string[] => (random.chance(0.5) ? [line] : []);
  const tag = (): string => (isFirst ? '' : random.pick(['', '', '!override ', '!reset ']));
  const first = (...lines: string[]): readonly string[] => (isFirst ? lines : []);
  const port = random.integer(7000, 7009);
  const services = {
    // A file that no service loads would count as an example.
    web: [
      ...first('image: acme/web', `env_file: ${JSON.stringify(random.sample(ENV_FILES, 2))}`),
      ...maybe(`environment: ${drawEnvironment(random, isFirst)}`),
    ],
    worker: [
      ...first('image: acme/redis-worker'),
      ...maybe(`env_file: ${tag()}${JSON.stringify(some(random, ENV_FILES))}`),
      ...maybe(`profiles: ${tag()}[${random.pick(['debug', 'jobs'])}]`),
      ...maybe(`environment: ${drawEnvironment(random, isFirst)}`),
    ],
    cache: [
      ...first(`image: ${random.pick(['redis:7', '"${UNSET:-valkey/valkey}"'])}`),
      ...maybe(
        `command: ${tag()}[${random.pick(['--save', '--notify-keyspace-events'])}, ${random.pick(['Ex', 'KEA'])}]`,
      ),
      ...maybe(
        `ports: ${tag()}[${random.pick([`"127.0.0.1:\${UNSET:-${port}}:6379"`, `{ target: 6379, published: "${port}" }`, '"6379"'])}]`,
      ),
    ],
  };
  const lines = Object.entries(services).flatMap(([name, keys]) => [
    `  ${name}:`,
    ...['restart: always', ...keys].map((key) => `    ${key}`),
  ]);
  const shared = `x-shared: &shared { ${random.pick(NAMES)}: "${drawAddress(random, COMPOSE_NUMBERS)}" }`;
  return `${[shared, 'services:', ...lines].join('\n')}\n`;
}

function drawComposeProject(random: Random): Record<string, string> {
  const more = (): readonly string[] => (random.chance(0.3) ? [drawDocument(random, false)] : []);
  const name = random.pick(['compose', 'docker-compose']);
  const profiles = random.pick(['', '', 'COMPOSE_PROFILES=jobs\n', 'COMPOSE_PROFILES=other,debug\n']);
  return {
    '.env': drawDotenv(random, [], []) + profiles,
    ...Object.fromEntries(
      ENV_FILES.map((path) => [path, drawDotenv(random, some(random, NAMES), COMPOSE_NUMBERS)]),
    ),
    [`${name}.${random.pick(['yml', 'yaml'])}`]: [drawDocument(random, true), ...more()].join('---\n'),
    ...(random.chance(0.7) && {
      [`${name}.override.yml`]: [drawDocument(random, false), ...more()].join('---\n'),
    }),
  };
}

/** What `init` must write for a value that a tool has resolved. */
function templateFor(value: string | undefined): string | null {
  const match = /^redis:\/\/(?::@)?cache(?::6379)?\/(\d*)$/.exec(value ?? '');
  return match === null ? null : `\${REDIS_URL}${match[1] ? `/${match[1]}` : ''}`;
}

test.skipIf(!hasProgram('docker-compose'))(
  `init reads Compose files as Compose does (needs docker-compose; TEST_SEED=${TEST_SEED})`,
  () => {
    const random = new Random(TEST_SEED, 'compose');
    let mapped = 0;
    for (let count = 0; count < PROJECTS; count += 1) {
      const files = drawComposeProject(random);
      const shown = Object.entries(files).flat().join('\n');
      const cwd = folderWith(files);
      const options = {
        cwd,
        env: { PATH: process.env.PATH, HOME: cwd },
        stdio: 'pipe',
        encoding: 'utf8',
      } as const;
      const json = execFileSync('docker-compose', ['config', '--format', 'json'], options);
      const { cache, ...applications } = JSON.parse(json).services as Record<string, Resolved>;
      const settings = readProjectSettings(cwd, INIT_REACH);
      const { findings, keyspaceEvents, problems } = surveyOf(settings);
      expect(problems, shown).toEqual([]);
      for (const name of NAMES) {
        // Compose prints a dollar sign twice.
        const values = Object.values(applications).flatMap(
          ({ environment }) => environment?.[name]?.replaceAll('$$', '$') || [],
        );
        const active = settings.definitions
          .get(name)
          ?.filter(({ inactiveProfile }) => inactiveProfile === undefined);
        expect(active?.flatMap(({ value }) => value || []).sort() ?? [], `${name} in\n${shown}`).toEqual(
          values.sort(),
        );
        if (new Set(values).size !== 1 || /\$/.test(values.join())) continue;
        const template = findings.find((finding) => finding.name === name)?.template ?? null;
        if (templateFor(values[0]) === null && !('worker' in applications)) continue;
        expect(template, `${name} in\n${shown}`).toBe(templateFor(values[0]));
        mapped += Number(template !== null);
      }
      const [flag, events] = cache?.command ?? [];
      expect(keyspaceEvents?.value, shown).toBe(flag === '--notify-keyspace-events' ? events : undefined);
      expect(new Set(settings.servers.flat().flatMap(({ published }) => published)), shown).toEqual(
        new Set(cache?.ports?.flatMap(({ published }) => Number(published) || [])),
      );
    }
    expect(mapped).toBeGreaterThan(PROJECTS / 2);
  },
);

test.skipIf(!existsSync(EXPAND))(
  `init reads .env files as dotenv does (needs dotenv-expand; TEST_SEED=${TEST_SEED})`,
  () => {
    const { expand } = createRequire(import.meta.url)(EXPAND);
    const random = new Random(TEST_SEED, 'dotenv');
    const order = ['.env.development.local', '.env.local', '.env.development', '.env'];
    let mapped = 0;
    for (let count = 0; count < PROJECTS * 3; count += 1) {
      const files = Object.fromEntries(
        some(random, order).map((path) => [path, drawDotenv(random, some(random, NAMES), NUMBERS)]),
      );
      const folder = folderWith(files);
      const processEnv: Record<string, string> = {};
      const { parsed } = config({ path: order.map((path) => join(folder, path)), processEnv, quiet: true });
      expand({ parsed, processEnv });
      const { findings } = surveyProject(folder);
      const templates = NAMES.map(
        (name) => findings.find((finding) => finding.name === name)?.template ?? null,
      );
      expect(templates, Object.entries(files).flat().join('\n')).toEqual(
        NAMES.map((name) => templateFor(processEnv[name])),
      );
      mapped += templates.filter((template) => template !== null).length;
    }
    expect(mapped).toBeGreaterThan(PROJECTS);
  },
);
