/**
 * Rebuilds whenever a source changes, and then runs a command again: `npm run dev -- dash`. Without a command it only
 * rebuilds. Types are not checked: that is `npm run types`.
 */
import { spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { readdirSync, watch } from 'node:fs';
import { constants } from 'node:os';
import { join, relative } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));
const command = process.argv.slice(2);

/** An editor may write several files at once, or one of them in several steps. */
const EDITOR_MS = 100;
/** Ctrl-C reaches the command as well. If it has not ended by then, it gets a SIGTERM. */
const PATIENCE_MS = 10_000;

const changes = new EventEmitter();
const changed = new Set();
const watched = new Set();
let building = Promise.resolve();
/** The command while it runs, and whether it was stopped here. */
let running = null;
let isEnding = false;

const say = (line) => process.stderr.write(`dev: ${line}\n`);

/** Watches each folder by itself: watchers of a whole tree miss replaced files on some platforms. */
function watchFolders() {
  for (const top of ['bin', 'commands', 'src']) {
    const entries = readdirSync(join(root, top), { recursive: true, withFileTypes: true });
    const folders = entries.filter((entry) => entry.isDirectory());
    watchFolder(join(root, top));
    for (const { parentPath, path, name } of folders) watchFolder(join(parentPath ?? path, name));
  }
}

function watchFolder(folder) {
  if (watched.has(folder)) return;
  watched.add(folder);
  const watcher = watch(folder, (_, file) => {
    changed.add(relative(root, join(folder, file ?? '')));
    changes.emit('change');
  });
  watcher.on('error', () => watched.delete(folder));
}

async function build() {
  await runScript('bundle.js');
  await runScript('make-manifest.js');
}

/** Runs a script of this folder. It is detached, so that Ctrl-C does not interrupt it while it replaces files. */
async function runScript(name) {
  const child = spawn(process.execPath, [join(root, 'bin', 'build', name)], {
    detached: true,
    stdio: 'pipe',
  });
  const ended = once(child, 'close');
  const output = await Promise.all([text(child.stdout), text(child.stderr)]);
  const [code] = await ended;
  if (code !== 0) throw new Error(withoutStack(output.join('')));
}

/** What Node prints of an error that nothing caught, without the places in the bundler. */
const withoutStack = (output) =>
  output
    .replace(/^.*?\nError: /s, '')
    .split('\n    at ')[0]
    .trim();

function startCommand() {
  const child = spawn(process.execPath, [join(root, 'bin', 'run.js'), ...command], { stdio: 'inherit' });
  const started = { child, ended: once(child, 'close'), isStopped: false };
  running = started;
  started.ended.then(([code]) => {
    running = null;
    if (started.isStopped || isEnding) return;
    say(`conclave ${command.join(' ')} ended with exit code ${code}; waiting for changes (Ctrl-C ends)`);
  });
}

async function stopCommand() {
  if (running === null) return;
  running.isStopped = true;
  running.child.kill('SIGTERM');
  await running.ended;
}

/** Waits for the build, if there is one, and for the command to clean up. */
async function end(signal) {
  if (isEnding) return;
  isEnding = true;
  if (signal !== 'SIGINT') running?.child.kill(signal);
  setTimeout(() => running?.child.kill('SIGTERM'), PATIENCE_MS);
  await Promise.allSettled([building, running?.ended]);
  process.exit(128 + constants.signals[signal]);
}

async function buildAndRun() {
  const files = [...changed].join(', ');
  changed.clear();
  const startedAt = performance.now();
  building = build();
  const problem = await building.catch((error) => error);
  if (isEnding) return;
  // Also after a failure, since the dashboard would draw over its message.
  await stopCommand();
  if (isEnding) return;
  const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
  if (problem) say(`the build failed; waiting for changes\n${problem.message}`);
  else say(`${files === '' ? '' : `${files} changed: `}built in ${seconds} s`);
  if (!problem && command.length > 0) startCommand();
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => end(signal));
for (;;) {
  watchFolders();
  await buildAndRun();
  if (changed.size === 0) await once(changes, 'change');
  await pause(EDITOR_MS);
}
