/** The guard of `Supervisor`. Each line of its input is a `GuardOrder`, or null between commands. */
import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { SLEEP_CHECK_MS } from '../host/scheduler.js';
import { ENDING_SIGNALS } from '../system/interruption.js';
import { msUntil } from './deadline.js';
import { ProcessFamily } from './process-family.js';
import type { GuardOrder } from './supervisor.js';

let order: GuardOrder | null = null;
let timer: NodeJS.Timeout | undefined;
let isStriking = false;

async function strike(reason: string): Promise<void> {
  if (isStriking) return;
  isStriking = true;
  if (order === null) process.exit();
  const family = new ProcessFamily(order.mark, order.foreground, order.members);
  if (order.pid !== null) family.add(order.pid);
  if (await family.kill()) writeSync(2, `Killed the command, because ${reason}.\n`);
  process.exit();
}

function check(): void {
  clearTimeout(timer);
  if (order === null || order.killAt === null) return;
  const leftMs = msUntil(order.killAt);
  if (leftMs <= 0) void strike('the lease of its lock was not renewed');
  // If this process was held up, a later order may be waiting. Input is read between timers and immediates.
  else timer = setTimeout(() => setImmediate(check), Math.min(leftMs, SLEEP_CHECK_MS));
}

// A signal to all children of conclave must not end the guard first.
for (const signal of ENDING_SIGNALS) process.on(signal, () => undefined);
createInterface(process.stdin)
  .on('line', (line) => {
    order = JSON.parse(line);
    setImmediate(check);
  })
  .on('close', () =>
    strike(`conclave has ended${order?.killAt === null ? '' : ' and no longer renews its lock'}`),
  );
writeSync(1, 'ready');
