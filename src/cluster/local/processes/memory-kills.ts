/** A process that the kernel kills for lack of memory logs nothing, but Linux counts such kills. */
import { readFileSync } from 'node:fs';
import { attempt } from '../../../base/errors/user-error.js';

/** In this container if it has a count of its own, else on the machine. Undefined if the system has no count. */
export function countMemoryKills(): number | undefined {
  for (const file of ['/sys/fs/cgroup/memory.events', '/proc/vmstat']) {
    const text = attempt(() => readFileSync(file, 'utf8')) ?? '';
    const count = /^oom_kill (\d+)$/m.exec(text)?.[1];
    if (count !== undefined) return Number(count);
  }
  return undefined;
}
