/** Between the start of a program and its first instruction, Linux shows an empty command line and an empty environment. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { expect } from 'vitest';

/** Runs `look` as if the process were in that moment for the first two reads. The real moment is too short to hit on purpose. */
export async function whileStarting<T>(pid: number | undefined, look: () => T): Promise<Awaited<T>> {
  const { readFileSync } = fs;
  const paths: unknown[] = [`/proc/${pid}/cmdline`, `/proc/${pid}/environ`];
  let emptyReads = 2;
  // Files of tests share their modules, so `vi.mock` would miss those that are loaded, and stay in the others.
  fs.readFileSync = ((...call: Parameters<typeof readFileSync>): unknown =>
    paths.includes(call[0]) && emptyReads-- > 0 ? '' : readFileSync(...call)) as typeof readFileSync;
  syncBuiltinESMExports();
  try {
    const found = await look();
    expect(emptyReads).toBeLessThan(0);
    return found;
  } finally {
    fs.readFileSync = readFileSync;
    syncBuiltinESMExports();
  }
}
