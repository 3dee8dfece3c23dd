/** A home folder for a single temporary cluster. */
import { randomUUID } from 'node:crypto';
import { realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Home } from './home.js';

/** The folder does not exist yet: the cluster creates it, and removes it in the end. */
export function temporaryHome(): Home {
  return new Home(join(realpathSync(tmpdir()), `conclave-${randomUUID()}`));
}
