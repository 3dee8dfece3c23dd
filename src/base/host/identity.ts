/** What identifies a process, as plain data. `base/process/process-identity.ts` gets it from the system. */

export interface ProcessIdentity {
  readonly pid: number;
  /** Opaque: ticks since boot on Linux, the `lstart` of `ps` in UTC elsewhere. Without `ps`, it is `BEFORE` and a time at which the process existed. */
  readonly startTime: string;
  /** Different after each boot, so that ticks of two boots are never compared. */
  readonly bootId: string;
  /** Only on Linux. Containers that start together can have the same pids with the same start times. */
  readonly pidNamespace?: number | undefined;
}

/** Checks a value that was read from a file or a connection. */
export function isProcessIdentity(value: unknown): value is ProcessIdentity {
  if (typeof value !== 'object' || value === null) return false;
  const { pid, startTime, bootId: boot } = value as Partial<Record<keyof ProcessIdentity, unknown>>;
  const isPid = typeof pid === 'number' && Number.isSafeInteger(pid) && pid > 0;
  return isPid && typeof startTime === 'string' && typeof boot === 'string';
}
