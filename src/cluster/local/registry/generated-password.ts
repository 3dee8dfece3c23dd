/** The password of a cluster that needs one although its user has chosen none. */
import { randomBytes } from 'node:crypto';
import type { Home } from './home.js';
import { leaveNotice } from './notices.js';

/** It needs no escapes in a URL, a shell or a dotenv file. */
export function newPassword(): string {
  return randomBytes(24).toString('hex');
}

/**
 * Without a password, nodes and gateways admit only their owner. Where the system does not show who connects, they would admit no
 * application. Elsewhere, the result is undefined.
 */
export async function neededPassword(
  home: Home,
  name: string,
  { isQuiet = false, reserved }: { readonly isQuiet?: boolean; readonly reserved?: string | undefined } = {},
): Promise<string | undefined> {
  if (await home.machine.canTellUsers()) return undefined;
  if (!isQuiet)
    leaveNotice(
      home,
      `Note: "${name}" gets a generated password, because this system does not show\nwhich user connects to a port. To see it: conclave env -c ${name}\n`,
    );
  return reserved ?? newPassword();
}
