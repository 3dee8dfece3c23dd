/**
 * The rule of fencing tokens: each belongs to one holder, and a call that is sent once a higher one is known must not succeed with
 * it. It holds whatever the clocks of the nodes do.
 */

/** The uses of the tokens of one lock, such as its grants. */
export class FencingTokens<Use extends { readonly token: number }> {
  /** The first use of each token, in the order in which they became known. */
  readonly first = new Map<number, Use>();
  /** Each has a higher token than all before it. */
  private readonly rising: { readonly use: Use; readonly knownMs: number }[] = [];

  /** Call it in the order of `knownMs`: when a client learned of the use. */
  add(use: Use, knownMs: number): void {
    if (!this.first.has(use.token)) this.first.set(use.token, use);
    if (use.token > (this.rising.at(-1)?.use.token ?? 0)) this.rising.push({ use, knownMs });
  }

  /** The use that rules out a success with `token` for a call that was sent at `sentMs`; null if there is none. */
  newerThan(token: number, sentMs: number): Use | null {
    let [low, high] = [0, this.rising.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.rising[middle]?.knownMs ?? sentMs) < sentMs) low = middle + 1;
      else high = middle;
    }
    const highest = this.rising[low - 1]?.use;
    return highest !== undefined && highest.token > token ? highest : null;
  }
}
