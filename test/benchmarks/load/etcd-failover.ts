/** How long three members of etcd accept no writes after their idle leader is killed. */

import { basename, dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { callEtcd } from '../../../src/base/process/call-etcd.js';
import { etcd } from '../../../src/verify/bench/rivals/etcd.js';
import { withRival } from '../../../src/verify/bench/rivals/rival.js';
import { program } from '../harness.js';

/** conclave's defaults. With its own, etcd would wait for at least a second. */
const TIMING = ['--heartbeat-interval', '50', '--election-timeout', '300'];
/** etcd loses a write that it has passed to the dead leader, so a new one begins this often. */
const REPEAT_MS = 10;
const GAP_MS_MAX = 10_000;
const IDLE_MS = 1000;

/** Starts a cluster of its own. It needs etcd and pgrep. */
export function etcdFailoverMs(): Promise<number> {
  const rival = etcd();
  const processes = async (folder: string) =>
    (await rival.processes(folder)).map(({ id, options }) => ({ id, options: [...options, ...TIMING] }));
  const options = { isSpread: false, signal: new AbortController().signal };
  return withRival('etcd', { ...rival, processes }, options, async (system) => {
    const [leader, follower] = (await system?.target())?.servers ?? [];
    if (leader?.path === undefined || follower?.path === undefined) throw new Error('etcd is not running');
    const pid = await program('pgrep', [
      '-P',
      String(process.pid),
      '-f',
      `listen-client-urls unix://${basename(leader.path)} `,
    ]);
    await msUntilWritten(follower.path);
    await sleep(IDLE_MS * (1 + Math.random()));
    process.kill(Number(pid), 'SIGKILL');
    return msUntilWritten(follower.path);
  });
}

async function msUntilWritten(path: string): Promise<number> {
  const startedMs = performance.now();
  const place = { folder: dirname(path), socket: basename(path) };
  let gapMs: number | undefined;
  while (gapMs === undefined) {
    if (performance.now() - startedMs > GAP_MS_MAX) throw new Error('etcd accepts no writes');
    callEtcd(place, 'kv/put', { key: btoa('key'), value: btoa('x') }, IDLE_MS).then(
      () => {
        gapMs ??= performance.now() - startedMs;
      },
      () => undefined,
    );
    await sleep(REPEAT_MS);
  }
  return gapMs;
}
