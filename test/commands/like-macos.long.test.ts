/** The commands work without /proc, with the signals of macOS, and with the environments that it hides. */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmdirSync, rmSync, symlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import {
  identityOf,
  type ProcessIdentity,
  signalProcess,
  stateOf,
} from '../../src/base/process/process-identity.js';
import { findProgram } from '../../src/base/system/programs.js';
import { readNodeProcess, writeNodeProcess } from '../../src/cluster/local/processes/node-files.js';
import { eventually } from '../eventually.js';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave } from './conclave.js';
import { RUN } from './run-file.js';

const PRELOAD = `--import ${new URL('fixtures/like-macos.js', import.meta.url)}`;

function likeMacos(homeOf = (folder: string): string => folder) {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  const env = {
    CONCLAVE_HOME: homeOf(conclave.home.folder),
    NODE_OPTIONS: PRELOAD,
    CONCLAVE_NODE_OPTIONS: PRELOAD,
    PS_CALLS: join(temporaryFolder(), 'calls'),
  };
  const run = async (...words: string[]) => {
    const { code, stderr, stdout } = await conclave.run(words, { env, cwd: temporaryFolder() });
    expect(code, stderr).toBe(0);
    return stdout;
  };
  return { conclave, run, blockingCalls: () => readFileSync(env.PS_CALLS).length };
}

describe.runIf(process.platform === 'linux')('with macOS imitated', () => {
  test('explore stops its cluster and prints its report', async () => {
    const write = `const { port } = new URL(process.env.REDIS_URL);
      require('node:net').connect(port, '127.0.0.1').on('data', () => process.exit()).on('error', () => {}).write('SET k v\\r\\n');`;
    const report = await likeMacos().run(
      'explore',
      '--json',
      '--effects',
      'lose-reply',
      '--',
      'node',
      '-e',
      write,
    );
    expect(JSON.parse(report)).toMatchObject({ findings: [] });
  });

  test('down finds a node without its file in a new home below a symbolic link', async () => {
    const { conclave, run } = likeMacos((folder) => {
      const link = join(temporaryFolder(), 'link');
      symlinkSync(dirname(folder), link);
      rmdirSync(folder);
      return join(link, basename(folder));
    });
    await run('up', '--nodes', '1', '--no-endpoint');
    rmSync(conclave.home.nodeProcessFile('default', 'n1'));
    expect(JSON.parse(await run('down', '--json')).nodes).toEqual([{ id: 'n1', outcome: 'stopped' }]);
  });

  test('nodes are paused, killed and stopped, and status does not call ps for each of them', async () => {
    const { blockingCalls, conclave, run } = likeMacos();
    await run('up', '--nodes', '5', '--no-endpoint');
    const before = blockingCalls();
    await run('status');
    expect(blockingCalls() - before).toBeLessThan(5);
    await run('node', 'pause', 'n4');
    await run('node', 'kill', 'n5');
    await run('wait', '--for', 'leader', '--timeout', '60s');
    const { nodes } = JSON.parse(await run('status', '--json'));
    expect(nodes.slice(2).map((node: { process: string }) => node.process)).toEqual([
      'running',
      'paused',
      'crashed',
    ]);
    await run('down');
    expect(conclave.pids()).toEqual([]);
  });
});

describe.runIf(process.platform === 'linux')('in a sandbox of macOS that refuses ps', () => {
  const env = { NODE_OPTIONS: PRELOAD, CONCLAVE_NODE_OPTIONS: PRELOAD, PS_REFUSED: '1' };

  test('startCluster pauses, kills, starts and removes its nodes', () => {
    const { conclave } = likeMacos();
    const program = `import('${new URL('../../dist/library/index.js', import.meta.url)}').then(async ({ startCluster }) => {
      const cluster = await startCluster({ nodes: 1 });
      for (const action of ['pause', 'resume', 'kill', 'start']) console.log(action, ...(await cluster[action]('random')));
      await cluster.stop();
    })`;
    const options = {
      env: { ...process.env, ...env, CONCLAVE_HOME: conclave.home.folder },
      encoding: 'utf8',
      timeout: 120_000,
    } as const;
    expect(spawnSync(process.execPath, ['-e', program], options)).toMatchObject({
      status: 0,
      stderr: '',
      stdout: 'pause n1\nresume n1\nkill n1\nstart n1\n',
    });
    expect(conclave.pids()).toEqual([]);
  });

  test('the command of a run restarts a node and learns what cannot work, and a killed run is cleaned up', async () => {
    const { conclave } = likeMacos();
    const script = `for words in 'node restart n1' 'node pause n1' doctor; do node "${RUN}" $words 2>&1; done; kill -9 $PPID`;
    const { stdout } = await conclave.run(['run', '-n', '1', '--', 'sh', '-c', script], {
      env,
    });
    expect(stdout).toMatch(/^n1 restarted.*cannot pause or resume.*not allowed to run "ps".*cannot examine/s);
    await eventually(() => expect(existsSync(conclave.home.recordFile('run'))).toBe(false));
    expect(conclave.pids()).toEqual([]);
  });

  test('a program that has got the pid of a node is not signalled', async () => {
    const { conclave } = likeMacos();
    await conclave.run(['up', '-n', '1'], { env });
    const other = spawn('sleep', ['600']);
    onTestFinished(() => void other.kill());
    writeNodeProcess(conclave.home, 'default', 'n1', {
      ...readNodeProcess(conclave.home, 'default', 'n1')!,
      pid: other.pid!,
    });
    const { stderr } = await conclave.run(['node', 'kill', 'n1'], { env });
    expect(stderr).toContain(`cannot check that process ${other.pid} is still its own`);
    expect(identityOf(other.pid!)).not.toBeNull();
  });
});

const STEP = 'sleep 600 >&- 2>&- & echo $!';
/** Node.js closes inherited files when it starts a program, so only its parent shows whose step this is. */
const STEP_OF_NODE = `node -e 'console.log(child_process.spawn("sleep", ["600"], { stdio: "ignore" }).pid)'`;
/** Each prints the pid of a program of the system: in the background, an orphan, one in another session, and one that ignores SIGTERM. */
const STEPS = [STEP, `(${STEP})`, `(setsid ${STEP})`, `(trap '' TERM; ${STEP})`];

const canImitate = process.platform === 'linux' && findProgram('lsof', process.env) !== null;

describe.runIf(canImitate)('with the environments of system programs hidden (needs lsof)', () => {
  const conclave = new Conclave();
  const env = { NODE_OPTIONS: PRELOAD, CONCLAVE_NODE_OPTIONS: PRELOAD };
  beforeAll(() => conclave.run(['up', '--nodes', '1'], { env }));
  afterAll(() => conclave.remove());

  /** Resolves once each of the steps has printed a pid. */
  async function start(
    words: readonly string[],
    steps: readonly string[],
    script = `${steps.join('\n')}\nwait`,
  ) {
    const { child, outcome } = conclave.start([...words, '--', 'sh', '-c', script], { env });
    onTestFinished(() => void child.kill('SIGKILL'));
    let seen = '';
    child.stdout?.on('data', (chunk) => (seen += chunk));
    await eventually(() => expect(seen.match(/^\d+\n/gm)).toHaveLength(steps.length));
    const identities = (seen.match(/^\d+$/gm) ?? []).map((pid) => identityOf(Number(pid)) as ProcessIdentity);
    onTestFinished(() => {
      for (const identity of identities) signalProcess(identity, 'SIGKILL');
    });
    const living = (): readonly string[] => steps.filter((_, at) => stateOf(identities[at]!) !== 'ended');
    expect(living()).toEqual(steps);
    return { child, living, outcome };
  }

  test.each([
    ['SIGTERM', ['lock', 'terminated']],
    ['SIGHUP', ['elect', 'hung-up', 'me']],
    ['SIGINT', ['run', '--nodes', '1']],
    ['SIGKILL', ['lock', 'killed']],
  ] as const)('%s to %j ends every step, and no step of another command', async (signal, words) => {
    const [ended, other] = await Promise.all([
      start(words, STEPS),
      start(['lock', signal], [`(${STEP})`, STEP]),
    ]);
    ended.child.kill(signal);
    await ended.outcome;
    await eventually(() => expect(ended.living()).toEqual([]));
    expect(other.living()).toHaveLength(2);
  });

  test('the next holder of a lock finds no step of a script that was ended, even below Node.js', async () => {
    const steps = [STEP, STEP_OF_NODE];
    const { child, living } = await start(['lock', 'passed'], steps);
    child.kill('SIGTERM');
    await conclave.output('lock', 'passed', '--', 'true');
    expect(living()).toEqual([]);
  });

  test('a lost lock ends the orphans of a nested command', async () => {
    const step = `(trap '' TERM; ${STEP})`;
    const nested = `node "${RUN}" lock inner -- sh -c "${step.replace('$', '\\$')}; trap '' TERM; sleep 600"`;
    const { living, outcome } = await start(['lock', 'outer', '--ttl', '6s'], [step], nested);
    await conclave.output('locks', '--break', 'outer');
    expect((await outcome).stderr).toContain('The command was ended.');
    await eventually(() => expect(living()).toEqual([]));
  });

  test('dev ends the steps in its process group, and spares what was detached', async () => {
    const { child, living, outcome } = await start(['dev'], STEPS.slice(0, 3));
    child.kill('SIGTERM');
    await outcome;
    await eventually(() => expect(living()).toEqual([STEPS[2]]));
  });

  test('the cluster of a run is removed if that is killed together with the lock around it', async () => {
    const before = conclave.pids();
    const name = join(temporaryFolder(), 'name');
    const run = `node "${RUN}" run --nodes 1 -- sh -c 'echo $CONCLAVE_CLUSTER >"${name}"; ${STEP}; wait'`;
    const { child } = await start(['lock', 'around'], [run]);
    expect(conclave.pids()).toHaveLength(before.length + 2);
    child.kill('SIGKILL');
    await eventually(() => expect(conclave.pids()).toEqual(before));
    await eventually(() =>
      expect(existsSync(conclave.home.recordFile(readFileSync(name, 'utf8').trim()))).toBe(false),
    );
  });
});
