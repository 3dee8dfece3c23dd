/**
 * The same, but safe: each holder of the lock gets a higher number, its fencing token. The write carries it, and the cluster refuses
 * the write of a former holder.
 */

export class FencedPriceWriter {
  /** `client`: from `connect` or `startCluster`. */
  constructor(client) {
    this.client = client;
  }

  /** Resolves once this writer has the lock. Its lease is renewed by itself. */
  async lock(options) {
    this.held = await this.client.lock('price', options);
  }

  /** Sets the price, and releases the lock. Returns false if this writer no longer had it. */
  async write(price) {
    try {
      return await this.client.put('price', price, { fence: this.held });
    } catch (error) {
      if (error.code === 'FENCED') return false;
      throw error;
    } finally {
      // If the release fails, the lease runs out. That must not hide the outcome of the write.
      await this.held.release().catch(() => undefined);
    }
  }

  async read() {
    return this.client.get('price');
  }
}
