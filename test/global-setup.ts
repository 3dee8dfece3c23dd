/** Runs once around all test files. */
import { existsSync, readdirSync, readlinkSync, realpathSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { attempt } from '../src/base/errors/user-error.js';

/** Tests delete their homes without `down --wipe`, also as other users and in other networks. That leaves their claims on ports behind. */
export function teardown(): void {
  const homes = join(realpathSync(tmpdir()), 'conclave-');
  for (const folder of readdirSync('/tmp').filter((name) => /^conclave-ports-\d+$/.test(name))) {
    for (const name of attempt(() => readdirSync(join('/tmp', folder))) ?? []) {
      const link = join('/tmp', folder, name);
      const cluster = attempt(() => readlinkSync(link));
      if (cluster?.startsWith(homes) && !existsSync(join(cluster, '..', '..')))
        attempt(() => unlinkSync(link));
    }
  }
}
