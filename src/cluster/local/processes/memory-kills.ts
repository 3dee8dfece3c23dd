/** A process that the kernel kills for lack of memory logs nothing, but Linux counts such kills. */
import { readFileSync } from 'node:fs';

/** In this container if it has a count of its own, else on the machine. Undefined if the system has no count. */
export function countMemoryKills(): number | undefined {
  for (const file of ['/sys/fs/cgroup/memory.events', '/proc/vmstat']) {
    try {
      const count = /^oom_kill (\d+)$/m.exec(readFileSync(file, 'utf8'))?.[1];
      if (count !== undefined) return Number(count);
    } catch {
      // This system does not have the file.
    }
  }
  return undefined;
}
