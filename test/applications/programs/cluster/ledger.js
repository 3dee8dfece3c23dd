/** Writes new keys, and finds those that are gone although their write was acknowledged. */
export class Ledger {
  #acknowledged = [];

  constructor(name) {
    this.name = name;
  }

  /** Writes one key for each hash tag. */
  async write(client, value) {
    for (const tag of JSON.parse(process.env.HASH_TAGS)) {
      const key = `ledger:${this.name}:{${tag}}:${value}`;
      await client.set(key, key);
      this.#acknowledged.push(key);
    }
  }

  async lost(client) {
    const values = await Promise.all(this.#acknowledged.map((key) => client.get(key)));
    return this.#acknowledged.filter((key, at) => values[at] !== key);
  }
}
