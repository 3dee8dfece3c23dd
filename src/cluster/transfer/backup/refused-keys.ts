/** The keys that cannot be copied as they are, however often that is tried. All other keys can still be copied. */
import { sentence, UserError } from '../../../base/errors/user-error.js';
import { KEY_BYTES_MAX } from '../../../base/resp/limits.js';
import { toPrintable } from '../../../base/text/printable.js';
import type { KeyHead } from '../../../contracts/archive/record.js';
import { type ClientError, isOperatingError } from '../../api/client-error.js';
import type { Keys } from '../../api/keys.js';

export type KeyName = Pick<KeyHead, 'database' | 'key'>;

type Refusal = Pick<UserError, 'code' | 'hint' | 'message'>;
export interface RefusedKey extends KeyName, Refusal {}

const SHOWN_KEY_BYTES = 200;
/** These replies have only the general code ERR. */
const OVER_LIMIT = /too large|is too long|can hold at most|exceeds maximum allowed size/;
const SHRINK = 'Split or shorten the keys that are too large, or use a target with higher limits.';

/** Whether the cause is the key, and not the state of the server or the rights of its user. */
export function isKeyRefusal(error: unknown): error is UserError | ClientError {
  if (!isOperatingError(error)) return false;
  const { code, message } = error;
  return code === 'NOT_SUPPORTED' || code === 'TOO_LARGE' || (code === 'REFUSED' && OVER_LIMIT.test(message));
}

export class RefusedKeys {
  private readonly byName = new Map<string, RefusedKey>();

  get all(): readonly RefusedKey[] {
    return [...this.byName.values()];
  }

  has(name: KeyName): boolean {
    return this.byName.size > 0 && this.byName.has(idOf(name));
  }

  /** Later refusals do not change the copy. */
  copy(): RefusedKeys {
    const copy = new RefusedKeys();
    for (const one of this.all) copy.add(one, one);
    return copy;
  }

  add({ database, key }: KeyName, { code, hint, message }: Refusal): void {
    this.byName.set(idOf({ database, key }), { database, key, code, hint, message });
  }

  /** Notes the key, and deletes its first parts or its outdated value from the target. Throws `error` unless the key is its cause. */
  async discard(name: KeyName, error: unknown, target: Pick<Keys, 'send'>): Promise<void> {
    if (!isKeyRefusal(error)) throw error;
    await target.send(['DEL', name.key], { isBound: true }).catch((failure: unknown) => {
      // A target that rejects even the name has nothing under it.
      if (name.key.length <= KEY_BYTES_MAX || !isKeyRefusal(failure)) throw failure;
    });
    const hint = (error instanceof UserError ? error.hint : null) ?? SHRINK;
    this.add(name, { code: error.code, message: sentence(error.message), hint });
  }
}

export function shownKeyName({ database, key }: KeyName): string {
  const name = toPrintable(key.slice(0, SHOWN_KEY_BYTES)) + (key.length > SHOWN_KEY_BYTES ? '…' : '');
  return database === 0 ? name : `${name} (database ${database})`;
}

export function idOf({ database, key }: KeyName): string {
  return `${database} ${key}`;
}
