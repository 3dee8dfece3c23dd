/** What Tab offers in a shell, for the real declarations of the commands. */
import { readFileSync } from 'node:fs';
import type { Command } from '@oclif/core/command';
import { expect, test } from 'vitest';
import packageJson from '../../../../package.json' with { type: 'json' };
import { ENGINES } from '../../../../src/contracts/report/engines.js';
import { knownNames } from '../../../../src/ui/cli/completion/known-names.js';
import type { KnownNames } from '../../../../src/ui/cli/completion/next-word.js';
import { shellAnswer } from '../../../../src/ui/cli/completion/shell-answer.js';
import { shellCommands } from '../../../../src/ui/cli/completion/shell-commands.js';

const manifest = JSON.parse(
  readFileSync(new URL('../../../../oclif.manifest.json', import.meta.url), 'utf8'),
);
const declared = Object.values<Command.Cached>(manifest.commands);
const sample: Command.Cached = {
  ...manifest.commands['node:kill'],
  id: 'sample',
  flags: {
    size: { type: 'option', aliases: ['bulk'], char: 'b', options: ['big'] },
    secret: { type: 'option', hidden: true },
  },
};
const commands = shellCommands([...declared, sample], packageJson.oclif.topics);
const NAMES: KnownNames = {
  nodes: (cluster) => (cluster === 'shop' ? ['n7'] : ['n1', 'n2']),
  clusters: () => ['default', 'shop', 's$(touch x)', 's\nx'],
};

function answer(
  line: string,
  replaced = line.split(' ').at(-1) ?? '',
  shell = 'bash',
  names = NAMES,
): string {
  return shellAnswer([shell, `conclave ${line}`, replaced], commands, names)
    .trim()
    .replaceAll('\n', ' ');
}

test.each([
  ['statu', 'status'],
  ['--vers', '--version'],
  ['node ki', 'kill'],
  ['ki', 'kill'],
  ['kill lea', 'leader'],
  ['sim rep', 'replay'],
  ['help statu', 'status'],
  ['help node ki', 'kill'],
  ['-c status node --json ki', 'kill'],
  ['autocomplete ', 'bash zsh powershell'],
  ['put "a b" \'--\'x --if-a', '--if-absent'],
  ['up --nodes 3 \\\n --standa', '--standalone'],
  ['up --no-roll', '--no-rollback'],
  ['up --data a --dat', '--data'],
  ['up --engine ra', 'raft'],
  ['status -c s', 'shop'],
  ['move --to d', 'default'],
  ['config set cluster d', 'default'],
  ['node kill n', 'n1 n2'],
  ['node:kill n1,n', 'n1,n2'],
  ['node kill 2>&1 >log --timeout $(cat a b) le', 'leader'],
  ['-c shop node kill n', 'n7'],
  ['node kill --cluster="shop" n', 'n7'],
  ['logs -fcshop n', 'n7'],
  ['fault partition n1 n2,n', 'n2,n1'],
  ['fault drop --to maj', 'majority'],
  ['fault preset spl', 'split-brain'],
  ['compare raft p', 'paxos'],
  ['sim --faults kill,pau', 'kill,pause'],
  ['run -- conclave node ki', 'kill'],
  ['sample -', '--size --help'],
  ['sample --bulk ', 'big'],
  ['sample -b big -', '--help'],
  ['sample --bulk big --secret x le', 'leader'],
  ['sample n1 ', '--size --help'],
])('after %j, Tab offers: %s', (line, words) => {
  expect(answer(line)).toBe(`words ${words}`);
});

test.each(['nothing ', 'get ', 'exec -- ', 'up --nodes ', 'up --json --js', 'up --nothing=', 'put -- --if'])(
  'after %j, Tab offers nothing',
  (line) => {
    expect(answer(line)).toBe('words');
  },
);

test.each([
  ['import "my f', 'file'],
  ['import my\\ f', 'file'],
  ['up --data=', 'file'],
  ['get a >', 'file'],
  ['run --output ', 'folder'],
  ['run np', 'program'],
  ['dev -- ', 'program'],
  ['lock a -- ', 'program'],
  ['watch a -- ', 'program'],
  ['elect a -- ', 'program'],
  ['run -- node --', 'argument'],
])('after %j, the shell completes the %s', (line, kind) => {
  expect(answer(line)).toBe(kind);
});

test('every argument that is described as a file or a folder is completed as one', () => {
  const taking = declared.filter(({ args }) =>
    /\b(file|folder)\b/i.test(Object.values(args)[0]?.description ?? ''),
  );
  expect(taking).not.toHaveLength(0);
  for (const { id } of taking) expect(answer(`${id} `), id).toMatch(/^(file|folder)$/);
});

test('bash gets only the part of a word that it replaces, quoted if need be', () => {
  expect(answer('up --engine=ra', 'ra')).toBe('words raft');
  expect(answer('node kill leader:', '')).toBe('words key=');
  expect(answer('wait --for com')).toBe('words commit\\>=');
  expect(answer('wait --for "com', 'com')).toBe('words commit>=');
});

test('zsh and PowerShell get whole words with their descriptions', () => {
  expect(answer('up --js', '', 'zsh')).toBe('words --json:Print JSON.');
  expect(answer('node kill leader:', '', 'zsh')).toBe('words leader\\:key=');
  expect(answer('up --js', '', 'powershell')).toBe('words --json\tPrint JSON.');
});

test('selectors are offered even if the home folder cannot be read', () => {
  const fail = (): never => {
    throw new Error('damaged');
  };
  expect(answer('node kill le', 'le', 'bash', knownNames(fail, fail))).toBe('words leader');
  expect(answer('status -c ', '', 'bash', knownNames(fail, fail))).toBe('words');
});

test('on a Paxos cluster, it offers no leader and no command that needs a log', () => {
  const kind = (cluster: string | null) =>
    cluster === 'shop' ? null : ({ engine: 'paxos', traits: ENGINES.paxos, sharding: null } as const);
  const offered = (line: string) => answer(line, undefined, 'bash', { ...NAMES, kind });
  expect(['node kill le', 'node reb', 'node kill -c shop le'].map(offered)).toEqual([
    'words',
    'words',
    'words leader',
  ]);
});
