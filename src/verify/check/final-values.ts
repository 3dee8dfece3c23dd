/** The value that a key has at the end must be that of a write after which no other was certainly made. */

/** A key that does not hold its last acknowledged value. */
export interface WrongValue {
  readonly key: string;
  /** The last acknowledged value, if any. */
  readonly acknowledged: string | null;
  readonly found: string | null;
}

/** Times may be on any clock that starts at 0 or later. */
interface Write {
  /** Null: the key was deleted. */
  readonly value: string | null;
  readonly from: number;
  /** Infinity if the outcome is unknown: it may still take effect. */
  readonly until: number;
}

interface Account {
  /** The acknowledged write that began last. What ended before it began was overwritten. */
  last: Write;
  /** Only these are kept, since there may be millions of writes. */
  possible: readonly Write[];
}

const ABSENT: Write = { value: null, from: -1, until: -1 };

export class FinalValues {
  private readonly accounts = new Map<string, Account>();

  get keys(): readonly string[] {
    return [...this.accounts.keys()];
  }

  /** Writes may be reported in any order. Refused ones must not be. */
  wrote(key: string, write: Write): void {
    const account = this.accountOf(key);
    if (Number.isFinite(write.until) && write.from >= account.last.from) account.last = write;
    account.possible = [...account.possible, write].filter(({ until }) => until >= account.last.from);
    this.accounts.set(key, account);
  }

  /** Null if the key may hold `found`. */
  judge(key: string, found: string | null): WrongValue | null {
    const { last, possible } = this.accountOf(key);
    return possible.some(({ value }) => value === found) ? null : { key, acknowledged: last.value, found };
  }

  private accountOf(key: string): Account {
    return this.accounts.get(key) ?? { last: ABSENT, possible: [ABSENT] };
  }
}
