/** How long three members of etcd accept no writes after their idle leader is killed. */
import { setTimeout as sleep } from 'node:timers/promises';
import { etcd } from '../../../src/verify/bench/rivals/etcd.js';
import { LOOPBACK, withRival } from '../../../src/verify/bench/rivals/rival.js';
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
    if (leader === undefined || follower === undefined) throw new Error('etcd is not running');
    const pid = await program('pgrep', [
      '-P',
      String(process.pid),
      '-f',
      `listen-client-urls [^ ]*:${leader.port} `,
    ]);
    await msUntilWritten(follower.port);
    await sleep(IDLE_MS * (1 + Math.random()));
    process.kill(Number(pid), 'SIGKILL');
    return msUntilWritten(follower.port);
  });
}

async function msUntilWritten(port: number): Promise<number> {
  const startedMs = performance.now();
  const request = { method: 'POST', body: JSON.stringify({ key: btoa('key'), value: btoa('x') }) };
  let gapMs: number | undefined;
  while (gapMs === undefined) {
    if (performance.now() - startedMs > GAP_MS_MAX) throw new Error('etcd accepts no writes');
    fetch(`http://${LOOPBACK}:${port}/v3/kv/put`, { ...request, signal: AbortSignal.timeout(IDLE_MS) }).then(
      ({ ok }) => {
        if (ok) gapMs ??= performance.now() - startedMs;
      },
      () => undefined,
    );
    await sleep(REPEAT_MS);
  }
  return gapMs;
}
