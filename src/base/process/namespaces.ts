/** The namespaces of Linux, by which containers and sandboxes have processes and networks of their own. See namespaces(7). */
import { readFileSync, readlinkSync } from 'node:fs';
import { attempt } from '../errors/user-error.js';

/** Undefined on other systems, and if the process has ended or this user may not inspect it. */
export function namespaceOf(pid: number | 'self', kind: 'pid' | 'net'): number | undefined {
  if (process.platform !== 'linux') return undefined;
  const link = attempt(() => readlinkSync(`/proc/${pid}/ns/${kind}`)) ?? '';
  return Number(/\d+/.exec(link)?.[0]) || undefined;
}

let known: number | undefined;

/** A process never leaves its namespace of pids. */
export function ownPidNamespace(): number | undefined {
  known ??= namespaceOf('self', 'pid');
  return known;
}

/** Whether pids of that namespace mean nothing here. What names no namespace, as on macOS, counts as local. */
export function isOtherPidNamespace(namespace: number | undefined): boolean {
  return namespace !== undefined && namespace !== (ownPidNamespace() ?? namespace);
}

/** Whether a process of the process table runs in a container or sandbox below this process, where it has another pid. */
export function isContained(pid: number): boolean {
  return process.platform === 'linux' && depthOf(pid) > depthOf('self');
}

/** Unlike the namespace itself, the list of a process's pids can be read by every user. */
function depthOf(pid: number | 'self'): number {
  const status = attempt(() => readFileSync(`/proc/${pid}/status`, 'latin1')) ?? '';
  return /^NSpid:\s*(.*)$/m.exec(status)?.[1]?.split('\t').length ?? 0;
}
