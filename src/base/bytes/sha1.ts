import { createHash } from 'node:crypto';

/** The name by which Redis knows a script. `text` has one character for each byte. */
export function sha1Of(text: string): string {
  return createHash('sha1').update(text, 'latin1').digest('hex');
}
