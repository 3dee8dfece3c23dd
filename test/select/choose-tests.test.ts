/** What `npm run test:changed` chooses, in a small imitation of the project. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../temporary-folder.js';

const { chooseTests } = await import(new URL('./choose-tests.js', import.meta.url).href);

const UP = `import '../src/cluster/launch.js';
  class Up { static summary = 'Start a cluster.'; run() { print('The cluster is ready', 'ready'); } }`;
const PROJECT: Readonly<Record<string, string>> = {
  'package.json': '{}',
  'commands/up.ts': UP,
  'commands/dash.ts': "await import('../src/ui/view.js');",
  'commands/node/kill.ts': '',
  'commands/node/add.ts': '',
  'src/cluster/launch.ts': "import type { A } from './types.js'; builtFile('node', 'main.js');",
  'src/cluster/types.ts': '',
  'src/server/node/main.ts': "import '../store.js';",
  'src/server/store.ts': "throw new Error('no such key');",
  'src/ui/view.tsx': "await import('./screen.js');",
  'src/ui/screen.tsx': "import './lines.js'; import './panel.js';",
  'src/ui/lines.tsx': "import 'ink';",
  'src/ui/panel.ts': '',
  'src/unused.py': '',
  'docs/start/first.md': 'Type `conclave dash` now.',
  'docs/develop/locks.md': '',
  'docs/learn/raft.md': '',
  'test/setup.ts': "import './ports.js';",
  'test/ports.ts': '',
  'test/runner.ts': "import 'node:child_process';",
  'test/benchmarks/speed.ts': '',
  'test/fixtures/job.sh': 'conclave node add',
  'test/store.test.ts': "import '../src/server/store.js'; run('up');",
  'test/up.test.ts': "import './runner.js'; run('up'); expect(/is ready/);",
  'test/kill.test.ts': "import './runner.js'; run('up'); run('node', 'kill');",
  'test/script.test.ts': "import './runner.js'; run('./fixtures/job.sh');",
  'test/manual.test.ts': "import './runner.js'; read('docs/start/first.md'); read('docs/develop');",
  'test/terminal.test.ts': "import '@lydell/node-pty'; run('dash');",
  'test/usage.test.ts': 'commandsInProcess().entries;',
};
const ALL = 'store up kill script manual terminal usage';

function choose(file: string, after: string | null = `${PROJECT[file]}\nmore();`) {
  const root = temporaryFolder();
  const files = Object.entries({ ...PROJECT, [file]: after }).filter(([, text]) => text !== null);
  for (const [name, text] of files) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text!);
  }
  const change = { file, before: PROJECT[file] ?? null, after };
  return chooseTests(
    root,
    files.map(([name]) => name),
    [change],
  );
}

const namesOf = (tests: string[]): string => tests.map((name) => /(\w+)\.test/.exec(name)![1]).join(' ');
const chosenFor = (file: string, after?: string | null): string =>
  namesOf(choose(file, after).choices[0].needs);

test.each([
  ['test/up.test.ts', 'up'],
  ['test/runner.ts', 'up kill script manual'],
  ['test/fixtures/job.sh', 'script'],
  ['test/benchmarks/speed.ts', ''],
  ['docs/start/first.md', 'manual'],
  ['docs/develop/locks.md', 'manual'],
  ['docs/develop/new.md', 'manual'],
  ['docs/learn/raft.md', ''],
  ['commands/node/kill.ts', 'kill usage'],
  ['commands/node/add.ts', 'script usage'],
  ['src/ui/view.tsx', 'manual terminal usage'],
  ['src/ui/panel.ts', 'terminal'],
  ['src/server/store.ts', 'store up kill usage'],
  ['src/unused.py', ALL],
  ['src/cluster/types.ts', ALL],
  ['package.json', ALL],
  ['test/ports.ts', ALL],
])('a change of %s runs: %s', (file, expected) => {
  expect(chosenFor(file)).toBe(expected);
});

test.each([
  ['test/up.test.ts', 'up'],
  ['commands/node/kill.ts', 'kill'],
  ['test/runner.ts', 'up kill script manual'],
  ['docs/start/first.md', 'manual'],
  ['src/cluster/launch.ts', ''],
])('the nearest tests of %s are: %s', (file, expected) => {
  expect(namesOf(choose(file).nearest)).toBe(expected);
});

test('a deleted file runs the tests that still import it', () => {
  expect(chosenFor('src/server/store.ts', null)).toBe('store up kill usage');
});

test.each([
  ['Start a cluster.', 'Start nodes.', 'usage'],
  ['run() {', '/** Starts it. */ run()\n{', 'usage'],
  ['The cluster is ready', 'The cluster has started', 'up usage'],
  ['The cluster is ready', 'The cluster is ready now', 'up usage'],
  ['The cluster is ready', 'A cluster is ready', 'usage'],
  ["'ready'", "'done'", 'up kill usage'],
  ['print(', 'warn(', 'up kill usage'],
])('in a command, replacing %s by %s runs: %s', (old, replacement, expected) => {
  expect(chosenFor('commands/up.ts', UP.replace(old, replacement))).toBe(expected);
});

test('the words of a node are treated like its code', () => {
  expect(chosenFor('src/server/store.ts', "throw new Error('key not found');")).toBe('store up kill usage');
});
