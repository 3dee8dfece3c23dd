/** Containers for tests, made of the namespaces of Linux. They share all files with the test. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { onTestFinished } from 'vitest';
import type { RunOptions } from './conclave.js';

const UNSHARED = { processes: ['--pid', '--mount-proc'], network: ['--net'] } as const;
const ENTERED = { processes: '--pid', network: '--net' } as const;
const LOOPBACK_UP = 'ip link set lo up';

export const canContain =
  process.platform === 'linux' &&
  spawnSync('unshare', [
    '--fork',
    ...Object.values(UNSHARED).flat(),
    'sh',
    '-c',
    `${LOOPBACK_UP} && nsenter -V`,
  ]).status === 0;

export interface Container {
  /** Makes a command run inside. */
  readonly inside: Required<Pick<RunOptions, 'wrapper'>>;
  /** If the container has processes of its own, they have all ended afterwards. */
  kill(): Promise<void>;
}

/** It has the named things for itself, and lasts until the test ends. `setup` is a script that runs first, for example to mount a folder. */
export async function startContainer(
  own: readonly (keyof typeof UNSHARED)[] = ['processes', 'network'],
  setup = 'true',
): Promise<Container> {
  const script = `${own.includes('network') ? LOOPBACK_UP : 'true'} && ${setup} && echo ready && read -r line`;
  const flags = own.flatMap((kind) => UNSHARED[kind]);
  const child = spawn('unshare', ['--fork', '--mount', ...flags, 'sh', '-c', script], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const ended = once(child, 'exit');
  // The kernel kills the processes of a namespace when its first one ends, and only then reports that end.
  const kill = async (): Promise<void> => {
    child.stdin.end();
    await ended;
  };
  onTestFinished(kill);
  await once(child.stdout, 'data');
  const first = readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8').trim();
  const entered = own.map((kind) => ENTERED[kind]);
  return { inside: { wrapper: ['nsenter', ['--target', first, '--mount', ...entered]] }, kill };
}
