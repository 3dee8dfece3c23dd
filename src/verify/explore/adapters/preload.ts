/** Node.js loads this before every program of the explored command. If that is a test runner, it gets its adapter. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { CommandLine } from '../../../base/text/command-line.js';
import { Connection, commandDigest, gateExit } from './connection.js';
import { OVERLAP_VARIABLE } from './overlap/protocol.js';
import { GATE_VARIABLE, PLACES_VARIABLE, SOCKET_VARIABLE } from './protocol.js';
import { RUNNERS, type Runner } from './runner-flags.js';
import { isInstalled, isOlder, isRerun, realPath, Selection } from './selection.js';
import { adaptWrapper } from './wrappers.js';

const { argv, env, execArgv } = process;
const load = createRequire(import.meta.url);

/** Returns whether the runner is to be adapted, unless it has nothing to do. */
function admit(runner: string, misfit: string | undefined): boolean {
  if (misfit) {
    new Connection(runner, misfit).close();
    delete env[SOCKET_VARIABLE];
    return false;
  }
  const { isEmpty } = new Selection();
  // Mocha's program may start a child, and then insists on the exit code of that. So mocha.ts asks from the process with the tests.
  if (runner === 'mocha' && !isEmpty) {
    env.CONCLAVE_EXPLORE_COMMAND = commandDigest();
    return true;
  }
  gateExit(runner);
  // A runner that starts itself again is still one step of the command.
  delete env[GATE_VARIABLE];
  if (isEmpty) process.exit(0);
  return true;
}

function adaptRunner(runner: Runner, program: string): string[] {
  const { name, versionMin } = runner;
  const line = new CommandLine(argv.slice(2));
  const { version } = JSON.parse(
    readFileSync(join(program.replace(runner.program, '$1'), 'package.json'), 'utf8'),
  );
  const misfit = isOlder(version, versionMin)
    ? `Version ${version} is too old for the adapter. Upgrade to ${name} ${versionMin} or later.`
    : runner.misfit?.(line);
  if (admit(name, misfit)) runner.adapt(line, program);
  return line.words;
}

function importsNodeTest(program: string): boolean {
  if (isInstalled(program) || !existsSync(program) || !statSync(program).isFile()) return false;
  return /['"]node:test['"]/.test(readFileSync(program, 'utf8'));
}

function misfitOfNode(lines: CommandLine[]): string | undefined {
  // A version manager may give the project another Node.js than conclave.
  if (isOlder(process.versions.node, '26'))
    return `Node.js ${process.versions.node} is too old for the adapter. Upgrade to Node.js 26 or later.`;
  if (
    execArgv.includes('--test') &&
    lines.some((line) => line.get('(experimental)?testisolation') === 'none')
  )
    return 'The adapter needs a process for each file. Remove the flag that sets the test isolation to "none".';
  return undefined;
}

/** Node.js has read its own flags by now, so it starts again if they must change. */
function admitNodeTest(): boolean {
  const flags = new CommandLine(execArgv);
  const options = new CommandLine(env.NODE_OPTIONS?.match(/(?:"(?:\\.|[^"\\])*"|\S)+/g) ?? []);
  if (!admit('node:test', misfitOfNode([flags, options]))) return false;
  const count = (): number => flags.words.length + options.words.length;
  const before = count();
  for (const line of isRerun() ? [flags, options] : []) {
    line.remove('testupdatesnapshots|experimentaltestcoverage', 'switch');
    line.remove('testreporter(destination)?|testrerunfailures|testcoverage.*', 'value');
  }
  if (count() === before) return true;
  env.NODE_OPTIONS = options.words.join(' ');
  return process.exit(
    spawnSync(process.execPath, [...flags.words, ...argv.slice(1)], { stdio: 'inherit' }).status ?? 1,
  );
}

function adapt(program: string): void {
  const runner = RUNNERS.find((one) => one.program.test(program));
  if (execArgv.includes('--test')) admitNodeTest();
  else if (runner) argv.splice(2, argv.length, ...adaptRunner(runner, program));
  else if (program && (env.NODE_TEST_CONTEXT || importsNodeTest(program))) {
    // The variable of the gate is still set if a tool without an adapter has started this file through `run()`.
    if (env.NODE_TEST_CONTEXT) gateExit('node:test');
    if (!env.NODE_TEST_CONTEXT && !admitNodeTest()) return;
    load('./node-test.cjs');
    if (env[OVERLAP_VARIABLE]) load('./overlap-node-hooks.cjs').hookNodeTest();
  } else {
    argv.splice(2, argv.length, ...adaptWrapper(program, argv.slice(2)));
    // The stand-in has taken itself off the PATH, but this program may start a runner.
    if (env.CONCLAVE_EXPLORE_STAND_IN) env.PATH &&= `${env.CONCLAVE_EXPLORE_STAND_IN}${delimiter}${env.PATH}`;
  }
}

if (env[PLACES_VARIABLE]) load('./node-places.cjs');
if (env[SOCKET_VARIABLE] && isMainThread) adapt(realPath(argv[1] ?? ''));
