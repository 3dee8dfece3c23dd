/** Tracks the writes that the cluster acknowledged for each key, and checks the values found at the end. */

/** A key that does not hold its last acknowledged value. */
export interface WrongValue {
  readonly key: string;
  /** The last acknowledged value, if any. */
  readonly acknowledged: string | null;
  readonly found: string | null;
}

interface KeyAccount {
  acknowledged: string | null;
  /** A write with an unknown outcome, after which the key is not written again. */
  unknown: string | null;
}

export class ExpectedValues {
  private readonly accounts = new Map<string, KeyAccount>();

  acknowledged(key: string, value: string): void {
    this.account(key).acknowledged = value;
  }

  unknown(key: string, value: string): void {
    this.account(key).unknown = value;
  }

  get keys(): readonly string[] {
    return [...this.accounts.keys()];
  }

  /** Null if the key may hold `found`. */
  judge(key: string, found: string | null): WrongValue | null {
    const { acknowledged, unknown } = this.account(key);
    const isKept = found === acknowledged || (unknown !== null && found === unknown);
    return isKept ? null : { key, acknowledged, found };
  }

  private account(key: string): KeyAccount {
    const known = this.accounts.get(key);
    if (known !== undefined) return known;
    const created: KeyAccount = { acknowledged: null, unknown: null };
    this.accounts.set(key, created);
    return created;
  }
}
