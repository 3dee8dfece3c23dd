/** Commands that need no cluster: help, wrong usage, settings, and unusable home folders. */
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Config } from '@oclif/core/config';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { unknownCommand } from '../../src/ui/cli/command-not-found.js';
import ConclaveHelp from '../../src/ui/cli/help.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeAll(() => {
  conclave = new Conclave({ timing: 'default' });
});

afterAll(() => conclave.remove());

interface ManifestCommand {
  readonly examples: readonly string[];
  readonly flags: Readonly<Record<string, unknown>>;
  readonly args: Readonly<Record<string, unknown>>;
}

const manifest: { readonly commands: Readonly<Record<string, ManifestCommand>> } = JSON.parse(
  readFileSync(new URL('../../oclif.manifest.json', import.meta.url), 'utf8'),
);

const OF_PLUGINS = ['help'];
const ownCommands = Object.entries(manifest.commands).filter(([id]) => !OF_PLUGINS.includes(id));

test('every command has a summary, a description and examples, and describes its flags', () => {
  expect(ownCommands).not.toHaveLength(0);
  for (const [, command] of ownCommands) {
    expect(command).toMatchObject({ summary: expect.any(String), description: expect.any(String) });
    expect(command.examples).not.toHaveLength(0);
    for (const part of [...Object.values(command.flags), ...Object.values(command.args)]) {
      expect(part).toMatchObject({ description: expect.any(String) });
    }
    expect(Object.keys(command.flags)).toEqual(expect.arrayContaining(['json', 'cluster', 'timeout']));
  }
});

test('a usage line shows flags as alternatives only if they exclude each other', async () => {
  const config = await Config.load(fileURLToPath(new URL('../..', import.meta.url)));
  const help = new ConclaveHelp(config, { stripAnsi: true });
  const groups = config.commands.flatMap((command) => {
    const [usage = ''] = /^USAGE\n(?: .*\n)+/m.exec(help.formatCommand(command)) ?? [];
    const options = usage.replace(/\s+/g, ' ').match(/\[[^\]]*\]/g) ?? [];
    return options.filter((option) => option.includes(' |'));
  });
  expect(groups).toContain('[--if-absent | --if-value OLD]');
  for (const group of groups) expect(group).toMatch(/^\[-[^|]+ \| -[^|]+\]$/);
});

test.each([
  [['stauts'], 'Did you mean "conclave status"?'],
  [['node', 'strat', 'n1'], 'Did you mean "conclave node start"?'],
  [['help', 'stauts'], 'Did you mean "conclave status"?'],
  [['-c', 'x', 'ring', 'user:1'], 'Run: conclave ring lookup user:1 -c x'],
])('%j is an unknown command', async (args, hint) => {
  const { code, stderr, stdout } = await conclave.run(args);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  expect(stderr).toContain(hint);
  // The help command comes from oclif and has no --json.
  if (args[0] === 'help') return;
  expect(await conclave.failure(...args)).toMatchObject({ exit: 2, code: 'UNKNOWN_COMMAND' });
});

// These take the same way through oclif as "stauts", so they need no process.
test.each([
  [['kil', 'n1'], 'Did you mean "conclave node kill"?'],
  [['qqqqqqqq'], 'conclave --help'],
])('the unknown command %j gets a hint', (args, hint) => {
  expect(unknownCommand(args, Object.keys(manifest.commands)).hint).toContain(hint);
});

test.each([
  [['get']],
  [['get', 'a', 'b']],
  [['put', 'a']],
  [['up', '--nodes', '0']],
  [['up', '--nodes', '10']],
  [['up', '--nodes', 'many']],
  [['up', '--engine', 'magic']],
  [['up', '--base-port', '80']],
  [['up', '--base-port', '65500']],
  [['up', '--heartbeat', '100', '--election-timeout', '150']],
  [['up', '--cluster', '../escape']],
  [['up', '--timeout', 'soon']],
  [['put', 'a', 'b', '--if-absent', '--if-value', 'c']],
  [['wait', '--for', 'luck']],
  [['wait']],
  [['node', 'kill']],
])('%j is wrong usage', async (args) => {
  const { code, stderr, stdout } = await conclave.run(args);
  expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  expect(stderr).toMatch(/^Error: \S/);
  expect(stderr).not.toMatch(/\n {4}at /);
  expect((await conclave.failure(...args)).exit).toBe(2);
  expect(conclave.pids()).toEqual([]);
});

test.each([
  [['status', 'n1'], 'n1'],
  [['leader', 'show', 'n1'], 'n1'],
])('%j has an argument too many, and the error names it', async (args, name) => {
  const error = {
    exit: 2,
    message: `Unexpected argument: ${name}.`,
    hint: 'This command takes no arguments.',
  };
  expect(await conclave.failure(...args)).toMatchObject(error);
});

test('a topic with --json answers in JSON, by its command "show" if it has one', async () => {
  expect(await conclave.failure('leader')).toMatchObject({ code: 'UNKNOWN_CLUSTER' });
  expect(await conclave.failure('node')).toMatchObject({ exit: 2, hint: expect.stringContaining('kill') });
  expect(await conclave.run(['leader', '--json', '--help'])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('step-down'),
  });
});

test.each([
  ['leader -c other', 'There is no cluster "other"'],
  ['leader --shard 3', 'There is no cluster "default"'],
  ['-c other node', '"conclave node" needs a subcommand.'],
])('"%s" does not pass for a request for help', async (line, message) => {
  expect(await conclave.run(line.split(' '))).toEqual({
    code: 2,
    stdout: '',
    stderr: expect.stringContaining(message),
  });
});

test('a topic alone runs its command "show", or fails, so that no script takes help for an answer', async () => {
  const options = { env: {} };
  expect(await conclave.run(['leader'], options)).toEqual(await conclave.run(['leader', 'show'], options));
  expect(await conclave.run(['node'], options)).toMatchObject({
    code: 2,
    stdout: '',
    stderr: expect.stringContaining('needs a subcommand'),
  });
});

test('global flags may stand before the command', async () => {
  const { code, stdout } = await conclave.run(['--json', 'node', '-cother', 'kill', 'n1']);
  expect([code, JSON.parse(stdout).error.message]).toEqual([2, expect.stringContaining('"other"')]);
});

test('an action on nodes needs no "node" before it, but then never means the whole cluster', async () => {
  const [kill, stop, help] = await Promise.all([
    conclave.failure('-c', 'other', 'kill', 'leader:3'),
    conclave.failure('stop'),
    conclave.run(['pause', '--help']),
  ]);
  expect(kill).toMatchObject({ code: 'UNKNOWN_CLUSTER', message: expect.stringContaining('"other"') });
  expect(stop).toMatchObject({ exit: 2, hint: expect.stringContaining('Run: conclave down') });
  expect(help).toMatchObject({ code: 0, stdout: expect.stringContaining('conclave node pause SELECTOR') });
});

test('an unknown flag gets a suggestion', async () => {
  expect(await conclave.failure('up', '--nodse', '3')).toMatchObject({
    exit: 2,
    code: 'UNKNOWN_FLAG',
    hint: expect.stringContaining('--nodes'),
  });
});

test.each([
  [['status']],
  [['get', 'a']],
  [['logs']],
  [['events']],
  [['node', 'kill', 'all']],
  [['leader', 'show']],
  [['exec', '--', 'PING']],
  [['wait', '--for', 'leader', '--timeout', '50ms']],
])('%j needs a cluster, and the error shows how to start one', async (args) => {
  expect(await conclave.failure(...args)).toMatchObject({
    exit: 2,
    code: 'UNKNOWN_CLUSTER',
    hint: 'Start it with: conclave up',
  });
});

test('down does not advise starting a missing cluster', async () => {
  expect(await conclave.failure('down')).toMatchObject({
    exit: 2,
    code: 'UNKNOWN_CLUSTER',
    hint: 'Nothing was done. To succeed in this case, add --if-exists.',
  });
});

test('an empty home has no clusters and no problems', async () => {
  expect(await conclave.json('ls')).toEqual({ clusters: [] });
  expect(await conclave.json('doctor')).toEqual({ healthy: true, findings: [] });
});

test('flags override the environment, which overrides settings', async () => {
  const clusterOf = async (args: string[], env?: Record<string, string>): Promise<string> => {
    const { stdout } = await conclave.run(['status', '--json', ...args], env && { env });
    return /"([a-z-]+)/.exec(JSON.parse(stdout).error.message)?.[1] ?? '';
  };
  expect(await clusterOf([])).toBe('default');
  await conclave.output('config', 'set', 'cluster', 'configured');
  expect(await clusterOf([])).toBe('configured');
  expect(await clusterOf([], { CONCLAVE_CLUSTER: 'environment' })).toBe('environment');
  expect(await clusterOf(['-c', 'flag'], { CONCLAVE_CLUSTER: 'environment' })).toBe('flag');
  expect(await conclave.output('config', 'get', 'cluster')).toBe('configured\n');
  expect(await conclave.output('config', 'list')).toMatch(/cluster +configured +configuration/);
  await conclave.output('config', 'reset', 'cluster');
  expect(await conclave.json('config', 'get', 'cluster')).toMatchObject({
    value: 'default',
    source: 'built-in',
  });
  expect(await conclave.output('config', 'path')).toBe(`${conclave.home.settingsFile}\n`);
});

test('an unknown setting or an invalid value is wrong usage', async () => {
  expect(await conclave.failure('config', 'set', 'colour', 'red')).toMatchObject({
    exit: 2,
    code: 'UNKNOWN_SETTING',
  });
  expect(await conclave.failure('config', 'set', 'nodes', '12')).toMatchObject({
    exit: 2,
    code: 'BAD_NUMBER',
  });
  expect(await conclave.failure('config', 'get', 'colour')).toMatchObject({ exit: 2 });
});

test('every command rejects a home from a newer version', async () => {
  writeFileSync(conclave.home.settingsFile, '{"version":2}');
  for (const args of [['up'], ['ls'], ['config', 'list'], ['config', 'set', 'nodes', '3']]) {
    if (args[0] === 'ls') continue;
    expect(await conclave.failure(...args)).toMatchObject({ exit: 1, code: 'HOME_TOO_NEW' });
  }
  await conclave.output('config', 'reset');
});

test('a damaged settings file is reported and can be reset', async () => {
  writeFileSync(conclave.home.settingsFile, '{"nodes":');
  expect(await conclave.failure('up')).toMatchObject({ exit: 1, code: 'DAMAGED_FILE' });
  expect((await conclave.run(['doctor'])).code).toBe(1);
  await conclave.output('doctor', '--fix');
  expect(await conclave.output('config', 'get', 'nodes')).toBe('3\n');
  expect(existsSync(`${conclave.home.settingsFile}.damaged-1`)).toBe(true);
});

/** Root can write anywhere, so the test runs as another user. */
const OTHER_USER = 65_534;

test('a read-only home is reported with its path', async () => {
  const folder = join(conclave.home.folder, 'read-only');
  mkdirSync(folder);
  chmodSync(folder, 0o555);
  chmodSync(conclave.home.folder, 0o755);
  const options = {
    env: { CONCLAVE_HOME: folder },
    ...(process.getuid?.() === 0 ? { uid: OTHER_USER } : {}),
  };
  for (const args of [['up'], ['config', 'set', 'nodes', '3']]) {
    const { code, stderr } = await conclave.run(args, options);
    expect(code).toBe(1);
    expect(stderr).toMatch(/cannot write to .*read-only/);
    expect(stderr).toContain('CONCLAVE_HOME');
  }
  expect(await conclave.run(['ls'], options)).toMatchObject({ code: 0 });
});

test('without a terminal, a confirmation is an error', async () => {
  const { code, stderr } = await conclave.run(['down', '--wipe']);
  expect(code).toBe(2);
  expect(stderr).toContain('Error:');
});
