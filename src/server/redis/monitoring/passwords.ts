/** Keeps passwords out of MONITOR, TRACE COMMANDS and SLOWLOG. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';

export const REDACTED = '(redacted)';

/** The words may not be checked yet, so a password may be in any place where it could have been meant. */
export function withoutPasswords(words: readonly BinaryString[]): readonly BinaryString[] {
  const isSecret = secretsOf(words);
  return isSecret === null
    ? words
    : words.map((word, at) => (at > 0 && isSecret(word, at) ? REDACTED : word));
}

function secretsOf(words: readonly BinaryString[]): ((word: BinaryString, at: number) => boolean) | null {
  switch (upperCase(words[0] ?? '')) {
    case 'AUTH':
      return () => true;
    case 'HELLO':
      return (word, at) =>
        !((at === 1 && /^[23]$/.test(word)) || (at === 2 && /^(AUTH|SETNAME)$/i.test(word)));
    case 'ACL':
      return (_, at) => at > 1 && upperCase(words[1] ?? '') === 'SETUSER';
    case 'CONFIG':
      return (_, at) => at > 2 && /^(requirepass|master(auth|user))$/i.test(words[at - 1] ?? '');
    default:
      return null;
  }
}
