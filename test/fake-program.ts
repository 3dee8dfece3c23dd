/** Shell scripts that stand in for installed programs. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from './temporary-folder.js';

/**
 * Ignores SIGTERM, and waits for a child that holds the output open until the test has ended. It gives up after 200 s, because no
 * timeout of a test interrupts a synchronous call. It then deletes itself, which shows that it was not killed.
 */
export const HANGS = `trap '' TERM; (for _ in $(seq 2000); do [ -e "$0" ] || break; sleep 0.1; done) & wait; rm -f "$0"`;

/** Returns its path, in a folder of its own that is removed after the test. */
export function fakeProgram(name: string, script: string): string {
  const file = join(temporaryFolder(), name);
  writeFileSync(file, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return file;
}
