/**
 * Passes invalid values to every flag and argument of every command. Each error must name the wrong value and a valid
 * alternative. Uses the definitions of the commands, so new flags are included.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import { LocalClusters } from '../../../src/cluster/local/local-clusters.js';
import { BaseCommand } from '../../../src/ui/cli/base-command.js';
import { IS_CAMPAIGN } from '../../seed.js';
import { collectingContext, commandsInProcess, configInProcess } from './commands-in-process.js';

interface KnownFlag {
  readonly name: string;
  readonly char?: string;
  readonly type: 'boolean' | 'option';
  readonly helpValue?: string;
  readonly options?: readonly string[];
  readonly required?: boolean;
  readonly env?: string;
  readonly allowNo?: boolean;
}

interface KnownCommand {
  readonly id: string;
  readonly flags: Readonly<Record<string, KnownFlag>>;
  readonly args: Readonly<
    Record<
      string,
      { readonly required?: boolean; readonly multiple?: boolean; readonly options?: readonly string[] }
    >
  >;
}

const commands = (await configInProcess()).commands as unknown as readonly KnownCommand[];
const table = await commandsInProcess();

const NO_NUMBERS = ['', ' ', 'many', 'NaN', '-1', '1e999', `1${'0'.repeat(400)}`, '0x'];
const NO_TIMES = ['', ' ', 'soon', '10parsecs', '5sx', '-5s', 'NaN', '99999999d', '1s2s', '1m30'];

/** Invalid values, by the placeholder that help shows. */
const BAD_VALUES: Readonly<Record<string, readonly string[]>> = {
  TIME: NO_TIMES,
  COUNT: NO_NUMBERS,
  DATABASE: [...NO_NUMBERS, '16'],
  REVISION: NO_NUMBERS,
  POINT: ['', ' ', 'x', '-1', '1.5', '25:00', '2026-02-30', '2999-01-01'],
  PORT: [...NO_NUMBERS, '80', '70000'],
  MS: [...NO_NUMBERS, '0', '1.5', '1.5ms', '9d'],
  NUMBER: NO_NUMBERS.filter((text) => text !== '-1'),
  PERCENT: [...NO_NUMBERS, '101'],
  SEED: [...NO_NUMBERS, '1.5', '9007199254740992'],
  FACTOR: [...NO_NUMBERS, '0'],
  SIZE: [...NO_NUMBERS, '512', '1tb', '9999999gb'],
  BYTES: [...NO_NUMBERS, '0', '1gb'],
  NODES: ['', ' ', ',', 'n1,', 'n 1'],
  KINDS: ['', ' ', ',', 'kill,', 'all,kill'],
  NAMES: ['', ' ', ',', 'luck', 're-election,'],
  ZONES: ['', ' ', ',', 'a,,b', 'a,A', 'a b'],
  DELAYS: ['', ' ', ',', 'soon', '2s', 'a=2ms', 'a:a=2ms', '2ms,3ms'],
  RATE: [...NO_NUMBERS, '0', '11'],
  FOLDER: ['', ' '],
  'PUT:GET': ['', ' ', '80', '0:0', '80:', '1:2:3', '-1:2', '50/50'],
  FILE: ['', ' '],
  NODE: ['', ' ', 'n1,n2', 'n 1'],
  SHARD: ['', ' ', '1,2'],
  NAME: ['', ' ', 'a/b', '../up'],
  'NAME:TOKEN': ['', ' ', 'job', 'job:', ':7', 'job:-1', 'job:1.5', 'job:9007199254740992'],
  CLUSTER: ['', ' ', 'a/b', '../up'],
  LIST: ['', ' ', ',', 'a,,b'],
  'LIST|COUNT': ['', ' ', ',', '0', 'a:x'],
  'COUNT|LIST': ['', ' ', ',', '0', 'a:x'],
  CONDITION: ['', ' ', 'luck', 'commit>=', 'commit>=-1', `commit>=${'9'.repeat(30)}`],
  PATTERN: ['(', '['],
  URLS: ['', ' ', ',', '10.0.0.1:2379', 'https://'],
  FAULT: ['', ' ', 'luck', 'delay', 'delay 1s 2s', 'drop --often'],
  EFFECTS: ['', ' ', ',', 'luck', 'lose-reply,', 'delay', 'error LUCK'],
  COMMANDS: ['', ' ', ',', 'LUCK', 'SET,', '@luck', 'script:xyz'],
  'COUNT|TIME': ['', ' ', 'soon', '1.5', '-1', '10parsecs'],
  P: [...NO_NUMBERS, '101%'],
  GLOB: ['', 'till:['],
  ADDRESS: ['', ' ', '300.0.0.1', '127.0.0.1:6379'],
  HOST: ['', ' ', 'a b', 'host:6379', 'redis://host'],
  'FILE::NAME': ['', ' ', 'name', '::name', 'missing.js::name'],
  REASON: ['', ' '],
  // Any text is valid.
  LINE: [],
  OLD: [],
  TEXT: [],
  USER: [],
};

/**
 * All commands share the global flags, and the code that reads `--flag=value`, `-f value` and variables. So only this one gets every
 * value in those places, and the others get one.
 */
const THOROUGH_COMMAND = 'up';

interface Case {
  readonly id: string;
  readonly argv: readonly string[];
  /** Texts that the message must contain. */
  readonly names: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

/** The required arguments and flags. */
function needed(command: KnownCommand): string[] {
  const required = Object.entries(command.args).filter(([, { required }]) => required === true);
  return [
    ...required.map(([name]) => (['seed', 'point'].includes(name) ? '1' : 'x')),
    ...neededFlags(command),
  ];
}

function neededFlags({ flags }: KnownCommand): string[] {
  const required = Object.entries(flags).filter(([, { required }]) => required === true);
  const valid: Readonly<Record<string, string>> = {
    etcd: 'http://a:1',
    for: 'leader',
    probability: '0',
  };
  return required.flatMap(([name]) => [`--${name}`, valid[name] ?? 'x']);
}

function badValues({ helpValue, options }: KnownFlag): readonly string[] {
  if (options !== undefined) return ['', ' ', `${options[0]}x`, `${options[0]},${options.at(-1)}`];
  const known = BAD_VALUES[helpValue ?? ''];
  if (known === undefined) throw new Error(`BAD_VALUES has no entry for ${helpValue}`);
  return known;
}

function casesOf(id: string, command: KnownCommand): Case[] {
  const cases: Case[] = [];
  const rest = needed(command);
  const without = (flag: string): string[] => {
    const at = rest.indexOf(flag);
    return at < 0 ? rest : rest.toSpliced(at, 2);
  };
  for (const [name, flag] of Object.entries(command.flags)) {
    const long = `--${name}`;
    const others = without(long);
    if (flag.type === 'boolean') {
      cases.push({ id, argv: [...others, `${long}=yes`], names: [`${long} takes no value`] });
      if (flag.allowNo)
        cases.push({ id, argv: [...others, `--no-${name}=1`], names: [`--no-${name} takes no value`] });
      continue;
    }
    cases.push({ id, argv: [...others, long], names: [long, 'needs a value'] });
    const values = badValues(flag);
    const sample = id === THOROUGH_COMMAND ? values : values.slice(-1);
    for (const value of name in BaseCommand.baseFlags ? sample : values)
      cases.push({ id, argv: [...others, long, value], names: [`${long}:`] });
    for (const value of sample) {
      cases.push({ id, argv: [...others, `${long}=${value}`], names: [`${long}:`] });
      if (flag.char !== undefined)
        cases.push({ id, argv: [...others, `-${flag.char}`, value], names: [`-${flag.char}:`] });
      if (flag.env !== undefined && value !== '')
        cases.push({ id, argv: others, environment: { [flag.env]: value }, names: [`${flag.env}:`] });
    }
  }
  cases.push({ id, argv: [...rest, '--qqqq'], names: ['--qqqq'] });
  cases.push({ id, argv: [...rest, '-Q'], names: ['-Q'] });
  const args = Object.entries(command.args);
  const required = args.filter(([, { required }]) => required === true);
  required.forEach(([name], position) => {
    const fewer = required.slice(0, position).map(() => 'x');
    cases.push({ id, argv: [...fewer], names: [name.toUpperCase(), 'missing'] });
  });
  if (!args.some(([, { multiple }]) => multiple === true)) {
    const words = args.map(
      ([name, { options }]) => options?.[0] ?? (['seed', 'count', 'point'].includes(name) ? '1' : 'x'),
    );
    cases.push({ id, argv: [...words, 'surplus', ...neededFlags(command)], names: ['surplus'] });
  }
  for (const [name, { required }] of Object.entries(command.flags)) {
    if (required === true) cases.push({ id, argv: without(`--${name}`), names: [`--${name}`, 'missing'] });
  }
  return cases;
}

interface Outcome {
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number;
}

const home = mkdtempSync(join(tmpdir(), 'conclave-usage-'));

beforeEach(() => {
  vi.unstubAllEnvs();
  vi.stubEnv('CONCLAVE_HOME', home);
});

afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});

/** Runs a command from its source in this process. */
async function run(id: string, argv: readonly string[]): Promise<Outcome> {
  const refused = (): Promise<never> => Promise.reject(new Error(`${id} did not refuse ${argv.join(' ')}`));
  const { context, outcome } = collectingContext(LocalClusters.of(process.env));
  await table.run(id, argv, { ...context, interruptible: refused, withKeys: refused });
  const { stdout, stderr, code } = outcome();
  return { stdout: stdout.toString(), stderr, code };
}

test.each(commands.map((command) => [command.id, command] as const))(
  '%s rejects invalid values with a reason',
  async (id, command) => {
    const triedAsJson = new Set<string>();
    for (const { argv, names, environment = {} } of casesOf(id, command)) {
      for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value);
      const shown = `${id} ${JSON.stringify(argv)} ${JSON.stringify(environment)}`;
      const { code, stdout, stderr } = await run(id, argv);
      expect({ code, stdout }, `${shown}: ${stderr}`).toEqual({ code: 2, stdout: '' });
      expect(stderr, shown).toMatch(/^Error: \S.*[.!?]\n/);
      expect(stderr, shown).not.toMatch(/\n {4}at |undefined|\[object|Parsing|See more help/);
      expect(stderr.length, shown).toBeLessThan(1500);
      const [message = ''] = stderr.split('\n');
      for (const name of names) expect(message, shown).toContain(name);
      // JSON only shows the same error in another form, so one wrong value of a flag is enough.
      if (IS_CAMPAIGN || !triedAsJson.has(names.join())) {
        triedAsJson.add(names.join());
        const asJson = await run(id, ['--json', ...argv]);
        expect(asJson, shown).toMatchObject({ code: 2, stderr: '' });
        const { error } = JSON.parse(asJson.stdout);
        expect(error, shown).toMatchObject({
          code: expect.stringMatching(/^[A-Z_]+$/),
          message: expect.any(String),
        });
        expect(`Error: ${error.message}`, shown).toBe(message);
      }
      for (const name of Object.keys(environment)) vi.stubEnv(name, undefined);
    }
  },
);

test('an error names the invalid setting, which can be reset', async () => {
  for (const [name, value] of Object.entries({
    timeout: 'soon',
    cluster: 'a/b',
    nodes: 12,
    engine: 'rafft',
  })) {
    writeFileSync(join(home, 'settings.json'), JSON.stringify({ version: 1, [name]: value }));
    const { code, stderr } = await run('status', []);
    expect(code).toBe(2);
    expect(stderr).toContain(`The setting ${name}: `);
    expect((await run('config:reset', [name])).code).toBe(0);
    expect((await run('config:list', [])).code).toBe(0);
  }
});

test.each([
  ['config:set', ['tiemout', '5s'], 'Did you mean timeout?'],
  ['config:get', ['tiemout'], 'Did you mean timeout?'],
  ['config:reset', ['nodse'], 'Did you mean nodes?'],
  ['config:set', ['engine', 'rafft'], 'Did you mean raft?'],
  ['autocomplete:script', ['bsah'], 'Did you mean bash?'],
  ['wait', ['--for', 'haelthy'], 'Did you mean healthy?'],
  ['up', ['--engine', 'rafft'], 'Did you mean raft?'],
  ['get', ['k', '--consistency', 'stail'], 'Did you mean stale?'],
  ['ring:show', ['--hash', 'murmur', '--nodes', '3'], 'Did you mean murmur3?'],
  ['compare', ['--fault', 'puase'], 'Did you mean pause?'],
  ['bench', ['--against', 'redis,etdc'], 'Did you mean etcd?'],
  ['sim', ['--faults', 'crsh'], 'Did you mean crash?'],
  ['events', ['--type', 'roleChange'], 'Did you mean roleChanged?'],
  ['put', ['a', 'b', '--tll', '5s'], 'Did you mean --ttl?'],
])('%s %j: a typo gets a suggestion', async (id, argv, hint) => {
  const { code, stderr } = await run(id, argv);
  expect(code).toBe(2);
  expect(stderr).toContain(hint);
});

test('errors name flags that cannot be combined or need each other', async () => {
  expect((await run('put', ['a', 'b', '--if-absent', '--if-value', 'c'])).stderr).toContain(
    '--if-value and --if-absent cannot be combined.',
  );
  expect((await run('sim:replay', ['1', '--speed', '2'])).stderr).toContain('--speed needs --follow.');
});
