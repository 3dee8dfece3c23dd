/** The flag with which a write names the lock that it relies on. */
import { custom } from '@oclif/core/flags';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { isToken, lockNameOf } from '../../../cluster/api/lock-checks.js';
import type { Fence } from '../../../cluster/api/locks.js';
import { reading } from '../flags/value-flags.js';

export const fenceFlag = {
  fence: custom<Fence>({ parse: reading(parseFence) })({
    description: 'Write only while the lock NAME is held with this token; else exit with code 1.',
    helpValue: 'NAME:TOKEN',
  }),
};

/** The name may have colons too. */
function parseFence(text: string): Fence {
  const [, name, token] = /^(.+):(\d+)$/s.exec(text) ?? [];
  if (name !== undefined && isToken(Number(token))) return { name: lockNameOf(name), token: Number(token) };
  throw usageError(
    'BAD_FENCE',
    `${quoted(text)} is not the name of a lock with a token.`,
    'Example, in a command under "conclave lock backup": --fence backup:$CONCLAVE_FENCING_TOKEN',
  );
}
