/**
 * How many arguments a read counts as among the running requests of its connection. Those are answered together, so their replies must
 * fit into memory, and pass between the nodes within the request timeout. The size of a reply is guessed from the earlier ones.
 */
import type { Engine } from '../../replica/contract/engine.js';
import type { ReadRequest } from '../../replica/services/dispatch.js';

/** With this, the replies of the running reads take about 8 MiB. */
const BYTES_PER_ARGUMENT = 256;
/** With this, a pipeline begins with 128 reads. */
const FIRST_WEIGHT = 256;
/** A few short replies between long ones must not let everything start. */
const DECAY = 0.9;

export class ReadWeight {
  private weight = FIRST_WEIGHT;
  private readonly hasAllKeys: boolean;

  constructor({ hasOwnLog, shards }: Pick<Engine, 'hasOwnLog' | 'shards'>) {
    this.hasAllKeys = hasOwnLog && shards === null;
  }

  /** A fast read of this node's own store only refers to its value. */
  of({ mayBeLogged }: ReadRequest): number {
    return mayBeLogged && this.hasAllKeys ? 1 : this.weight;
  }

  /** Errors are short too, so the rest of a pipeline fails together while the cluster is down. */
  noteReply(bytes: number): void {
    this.weight = Math.floor(Math.max(1, bytes / BYTES_PER_ARGUMENT, DECAY * this.weight));
  }

  /** Call this between pipelines, since the next one may read other keys. */
  reset(): void {
    this.weight = FIRST_WEIGHT;
  }
}
