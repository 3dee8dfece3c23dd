/** The program behind `LeaseGuard`. Each line of its input is a `GuardOrder`. */
import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { ENDING_SIGNALS } from '../../../base/system/interruption.js';
import { type GuardOrder, machineTimeMs } from './lease-guard.js';
import { ProcessFamily } from './process-family.js';

let order: GuardOrder | null = null;
let timer: NodeJS.Timeout | undefined;

function strike(reason: string): never {
  if (order === null) process.exit();
  const family = new ProcessFamily(order.mark);
  if (order.pid !== null) family.add(order.pid);
  if (family.kill()) writeSync(2, `Killed the command, because ${reason}.\n`);
  process.exit();
}

function check(): void {
  clearTimeout(timer);
  const leftMs = (order?.killAtMs ?? 0) - machineTimeMs();
  if (leftMs <= 0) strike('the lease of its lock was not renewed');
  // If this process was held up, a later order may be waiting. Input is read between timers and immediates.
  timer = setTimeout(() => setImmediate(check), leftMs);
}

// A signal to all children of conclave must not end the guard first.
for (const signal of ENDING_SIGNALS) process.on(signal, () => undefined);
createInterface(process.stdin)
  .on('line', (line) => {
    order = JSON.parse(line);
    setImmediate(check);
  })
  .on('close', () => strike('conclave has ended and no longer renews its lock'));
writeSync(1, 'ready');
