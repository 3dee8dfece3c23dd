/**
 * The shell examples of the README and of the pages on getting started, developing and testing run as they are printed, in order. A `sh`
 * block must succeed. In a `console` block, each command must succeed unless `echo $?` follows it, and must print the lines that are
 * shown below it.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Conclave } from '../commands/conclave.js';
import { IS_CAMPAIGN } from '../seed.js';
import { type CodeBlock, codeBlocksOf, filesIn, ROOT } from './pages.js';

const PAGES = [
  'README.md',
  ...['docs/getting-started', 'docs/developing', 'docs/testing'].flatMap((folder) =>
    filesIn(folder, /\.md$/),
  ),
];

/** A block is left out if one of its lines fits one of these. */
const LEFT_OUT = [
  // CI lacks these programs, and the address of Docker's bridge.
  /\b(docker|foreman|turbo|artisan|nginx)\b|--bind 172\./,
  // .ci/package runs these lines.
  /^npm install /,
  // up-and-down.long.test.ts runs the same `demo`.
  ...(IS_CAMPAIGN ? [] : [/^conclave demo$/]),
];

/** Such blocks run in a folder of their own, because `init` renames the cluster of all commands in its folder. */
const IN_APPLICATION = /\bconclave (init|dev)\b| --project\b/;

interface Situation {
  /** What has happened before the first example. */
  readonly before?: string;
  /** What another client does while an endless command runs. */
  readonly meanwhile?: string;
}

/** What pages assume in words. */
const SITUATIONS: Readonly<Record<string, Situation>> = {
  'docs/developing/locks.md': { before: 'conclave up --nodes 1' },
  'docs/developing/watch.md': {
    before: 'conclave up --nodes 1 && conclave put config/color blue',
    meanwhile: 'conclave put config/color red && conclave del config/color',
  },
};

/** The reader's project. The pages run its tests under every fault, so only the campaigns take the whole shop. */
const PROJECT = {
  scripts: {
    start: 'node test.cjs',
    test: IS_CAMPAIGN ? 'node examples/retry/shop.js --short --fixed' : 'node test.cjs',
  },
};

/** The reader's programs that run under a lock. They fail without one. */
const JOBS = ['deploy.sh', 'scheduler'];
const JOB = '#!/bin/sh\ntest -n "$CONCLAVE_FENCING_TOKEN"\n';

/** It sends one write that is safe to repeat, on a new connection each time, until that succeeds. */
const SMALL_TEST = `const { hostname, port } = new URL(process.env.REDIS_URL);
(function send() {
  const socket = require('node:net').connect(port, hostname).setTimeout(1000, () => socket.destroy());
  socket.on('data', (reply) => (reply.includes('+OK') ? process.exit() : socket.destroy()));
  socket.on('error', () => {}).on('close', () => setTimeout(send, 20)).write('SET greeting hello\\r\\n');
})();`;

/** The prompt of the REPL, or that of the dashboard. */
const REPL_PROMPT = /^(\S+ \[.*?\]>|:) /;

/** These run until the reader ends them. The test does so once they have printed all that is shown. */
const ENDLESS = /^conclave (dash|watch)\b/;

/** Who wins an election differs from run to run, and so do ports, process IDs and revisions. */
const VARYING = [
  /(?<=^n\d running )(leader|follower) .*/g,
  /\bn\d\b/g,
  /(?<=\b(pid|term|commit|revision) |127\.0\.0\.1:)\d+/g,
  /^\d+(?= (put|delete) )/g,
];

interface Step {
  readonly command: string;
  /** What the reader types into the REPL. */
  readonly typed: string[];
  readonly shown: string[];
}

function stepsOf({ language, lines }: CodeBlock): Step[] {
  const steps: Step[] = [];
  for (const line of lines) {
    const step = steps.at(-1);
    if (language === 'sh') steps.push({ command: line, typed: [], shown: [] });
    else if (line.startsWith('$ ')) steps.push({ command: line.slice(2), typed: [], shown: [] });
    else if (step === undefined) throw new Error(`"${line}" follows no command.`);
    else if (REPL_PROMPT.test(line)) step.typed.push(line.replace(REPL_PROMPT, ''));
    else step.shown.push(line);
  }
  // Without a terminal the dashboard has no prompt, so its lines go to the REPL, which runs them in the same way.
  return steps.map((step) =>
    step.command === 'conclave dash' && step.typed.length > 0 ? { ...step, command: 'conclave repl' } : step,
  );
}

function steady(line: string): string {
  return VARYING.reduce((text, part) => text.replace(part, '_'), line.trim().replace(/\s+/g, ' '));
}

/** The first shown line that was not printed in its order, if any. `…` stands for any text. */
function firstMissing(shown: readonly string[], output: string): string | undefined {
  let printed = output.split('\n').map(steady);
  return shown.find((line) => {
    if (['', '…'].includes(line.trim())) return false;
    const parts = steady(line).split('…');
    const source = parts.map((part) => part.replace(/[^\w ]/g, (sign) => `\\${sign}`)).join('.*');
    const at = printed.findIndex((one) => new RegExp(`^${source}$`).test(one));
    printed = printed.slice(at + 1);
    return at < 0;
  });
}

/** A shell in a new project, which keeps its variables and `$?` from one command to the next. */
function openShell(): (
  step: Step,
  meanwhile?: () => Promise<void>,
) => Promise<{ code: number | null; output: string }> {
  const conclave = new Conclave({ endpoint: 'default' });
  onTestFinished(() => conclave.remove());
  const project = join(conclave.home.folder, 'project');
  const bin = join(project, 'bin');
  mkdirSync(bin, { recursive: true });
  symlinkSync(join(ROOT, 'bin/run.js'), join(bin, 'conclave'));
  symlinkSync(join(ROOT, 'examples'), join(project, 'examples'));
  writeFileSync(join(project, 'package.json'), JSON.stringify(PROJECT));
  writeFileSync(join(project, 'test.cjs'), SMALL_TEST);
  for (const job of JOBS) writeFileSync(join(project, job), JOB, { mode: 0o755 });
  writeFileSync(join(project, 'variables'), '');
  // Nothing is inherited that could name somebody else's Redis or cluster.
  const env = {
    PATH: `${bin}${delimiter}${process.env.PATH}`,
    HOME: project,
    CONCLAVE_HOME: conclave.home.folder,
    CONCLAVE_BASE_PORT: process.env.CONCLAVE_BASE_PORT,
    NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
    npm_config_update_notifier: 'false',
  };
  let last = 0;
  return async ({ command, shown, typed }, meanwhile) => {
    const isEndless = ENDLESS.test(command);
    const script = [
      'exec 2>&1; set -u -o pipefail; . ./variables; trap "export -p >variables" EXIT',
      // This is how it prints on a terminal.
      'redis-cli() { command redis-cli --no-raw "$@"; }',
      `(exit ${last}); ${isEndless ? 'exec ' : ''}${command}`,
    ];
    const child = spawn('bash', ['--norc', '-c', script.join('\n')], { cwd: project, env });
    onTestFinished(() => void child.kill());
    child.stdin.on('error', () => undefined).end(typed.map((line) => `${line}\n`).join(''));
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
    const closed = once(child, 'close');
    if (isEndless) {
      await Promise.race([once(child.stdout, 'data'), closed]);
      await meanwhile?.();
      const isComplete = (): boolean => child.exitCode !== null || firstMissing(shown, output) === undefined;
      await expect.poll(isComplete, { message: `$ ${command}\n${output}` }).toBe(true);
      child.kill('SIGINT');
    }
    const [code] = (await closed) as [number | null];
    last = code ?? 1;
    return { code: isEndless && code === 130 ? 0 : code, output };
  };
}

function shellBlocksOf(page: string): CodeBlock[] {
  return codeBlocksOf(page).filter(({ language }) => /^(sh|console)$/.test(language));
}

function isRun({ lines }: CodeBlock): boolean {
  return !lines.some((line) => LEFT_OUT.some((pattern) => pattern.test(line)));
}

async function runBlocks(blocks: readonly CodeBlock[], { before, meanwhile }: Situation): Promise<void> {
  if (blocks.length === 0) return;
  const run = openShell();
  const succeed = async (command: string | undefined): Promise<void> => {
    if (command !== undefined)
      expect(await run({ command, typed: [], shown: [] })).toMatchObject({ code: 0 });
  };
  await succeed(before);
  const steps = blocks.flatMap(stepsOf);
  for (const [at, step] of steps.entries()) {
    const { code, output } = await run(step, () => succeed(meanwhile));
    const transcript = `$ ${step.command}\n${output}`;
    if (steps[at + 1]?.command !== 'echo $?') expect(code, transcript).toBe(0);
    expect.soft(firstMissing(step.shown, output), transcript).toBeUndefined();
  }
}

const pagesThatRun = PAGES.filter((page) => shellBlocksOf(page).some(isRun));

test('only the pages on installing, containers and launchers have all their examples left out', () => {
  expect(PAGES.filter((page) => shellBlocksOf(page).length > 0 && !pagesThatRun.includes(page))).toEqual([
    'docs/getting-started/install.md',
    'docs/developing/containers.md',
    'docs/developing/launchers.md',
  ]);
  expect(pagesThatRun.length).toBeGreaterThan(8);
});

test.each(pagesThatRun)('the shell examples of %s run as printed', { timeout: 600_000 }, async (page) => {
  const blocks = shellBlocksOf(page).filter(isRun);
  const ofApplication = blocks.filter(({ lines }) => IN_APPLICATION.test(lines.join('\n')));
  await runBlocks(ofApplication, {});
  await runBlocks(
    blocks.filter((block) => !ofApplication.includes(block)),
    SITUATIONS[page] ?? {},
  );
});
