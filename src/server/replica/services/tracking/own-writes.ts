/**
 * NOLOOP for one client. The feed does not say whose write a change is, and may report it before or after the reply. So changes are
 * counted: if a key has more of them than the client's writes have certainly made, one is foreign. It does not matter which is taken
 * for which, since the surplus shows at the latest with the last. Whenever the count is in doubt, the key is invalidated.
 */
import type { BinaryString } from '../../../../base/resp/reply.js';

interface Account {
  /** Writes of the key that are not answered yet. */
  running: number;
  /** Reported changes, less those that answered writes have made. */
  surplus: number;
  /** Whether it has kept a change from the client. */
  hasHidden: boolean;
  ticks: number;
}

export interface OwnWrite {
  /** Whether all changes of the key since the write began were counted, so that a foreign one will still be noticed. */
  covers(key: BinaryString): boolean;
  /** Call it with the reply. `changed` has each key once for each change that the write has certainly made. */
  end(changed: readonly BinaryString[]): void;
}

export class OwnWrites {
  private readonly accounts = new Map<BinaryString, Account>();

  /** After `ticksMax` an account ends, so that a client that keeps writing a key still learns of foreign changes. */
  constructor(
    private readonly ticksMax: number,
    private readonly invalidate: (key: BinaryString) => void,
  ) {}

  begin(keys: readonly BinaryString[]): OwnWrite {
    const used = new Map(keys.map((key) => [key, this.accountOf(key)]));
    for (const account of used.values()) account.running += 1;
    const covers = (key: BinaryString): boolean => used.has(key) && this.accounts.get(key) === used.get(key);
    const end = (changed: readonly BinaryString[]): void => {
      for (const key of changed) {
        const account = used.get(key);
        if (account !== undefined) account.surplus -= 1;
      }
      for (const [key, account] of used) {
        account.running -= 1;
        if (covers(key)) this.settle(key, account);
      }
    };
    return { covers, end };
  }

  /** Returns true if the change may be the client's own. If it turns out not to be, the key is invalidated then. */
  hides(key: BinaryString, isCounted: boolean): boolean {
    const account = this.accounts.get(key);
    if (account === undefined) return false;
    if (!isCounted) {
      this.accounts.delete(key);
      return false;
    }
    account.surplus += 1;
    account.hasHidden = true;
    this.settle(key, account);
    return true;
  }

  tick(): void {
    for (const [key, account] of this.accounts) {
      account.ticks += 1;
      if (account.ticks >= this.ticksMax) this.giveUp(key, account);
    }
  }

  /** Call it when changes may have gone unreported. */
  giveUpAll(): void {
    for (const [key, account] of this.accounts) this.giveUp(key, account);
  }

  private accountOf(key: BinaryString): Account {
    const account = this.accounts.get(key) ?? { running: 0, surplus: 0, hasHidden: false, ticks: 0 };
    this.accounts.set(key, account);
    return account;
  }

  private settle(key: BinaryString, account: Account): void {
    if (account.running > 0 || account.surplus < 0) return;
    this.accounts.delete(key);
    if (account.surplus > 0) this.invalidate(key);
  }

  private giveUp(key: BinaryString, account: Account): void {
    this.accounts.delete(key);
    if (account.hasHidden) this.invalidate(key);
  }
}
