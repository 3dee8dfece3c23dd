/** Keeps `Keys` open between commands, one for each combination of cluster and options. */
import type { Backend } from '../../../cluster/api/backend.js';
import type { Keys, KeysOptions } from '../../../cluster/api/keys.js';

/** How many to keep open at a time. */
const ROUTES_MAX = 8;

/** Equal if the same `Keys` can serve both. */
export function routeKeyOf(backend: Backend, options: KeysOptions): string {
  return JSON.stringify([backend.connectionKey, options]);
}

export class OpenKeys {
  private readonly open = new Map<string, Keys>();

  async of(backend: Backend, options: KeysOptions): Promise<Keys> {
    const route = routeKeyOf(backend, options);
    const known = this.open.get(route);
    if (known !== undefined) return known;
    const keys = await backend.keys(options);
    // Completion may have opened them at the same time.
    const other = this.open.get(route);
    if (other !== undefined) {
      keys.close();
      return other;
    }
    this.open.set(route, keys);
    const [oldest] = this.open.values();
    if (this.open.size > ROUTES_MAX && oldest !== undefined) this.drop(oldest);
    return keys;
  }

  /** Closes the keys, which rejects pending operations. */
  drop(keys: Keys): void {
    for (const [route, each] of this.open) if (each === keys) this.open.delete(route);
    keys.close();
  }

  close(): void {
    for (const keys of [...this.open.values()]) this.drop(keys);
  }
}
