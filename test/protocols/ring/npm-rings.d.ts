/** Types for the npm packages that the ring is compared with, limited to what is used here. */

declare module 'hashring' {
  export default class HashRing {
    constructor(
      servers: readonly string[] | Readonly<Record<string, number>>,
      algorithm?: string,
      options?: { readonly 'max cache size'?: number },
    );
    readonly size: number;
    get(key: string): string;
    range(key: string, size: number): string[];
    add(server: string): this;
  }
}

declare module 'consistent-hash' {
  /** It picks tokens at random, so two processes disagree on owners. */
  export default class ConsistentHash {
    constructor(options: { readonly range?: number; readonly controlPoints?: number });
    get(key: string): string;
    add(node: string): this;
  }
}

declare module 'node-hashring' {
  export default class HashRing {
    constructor(nodes: readonly string[], virtualNodes?: number);
    /** Undefined for some keys if tokens collide. */
    findNode(key: string): string | undefined;
    addNode(node: string): void;
  }
}
