/** The actions that a dashboard can take on its cluster. A replay has none. */
import type { BinaryString } from '../../base/resp/reply.js';
import type { Keys } from '../../cluster/api/keys.js';
import type { ShardId } from '../../contracts/shards/slots.js';

export type NodeAction =
  'kill' | 'pause' | 'resume' | 'start' | 'stop' | 'restart' | 'transfer' | 'isolate' | 'heal' | 'remove';

/** Called just before a write is sent. */
export type WriteListener = (command: readonly BinaryString[], key: BinaryString) => void;

export interface DashboardActions {
  /** Whether nodes can be started, stopped and disturbed. */
  readonly ownsProcesses: boolean;
  /** Resolves with the result as a sentence; rejects with an error whose message can be shown. `shard`: of a transfer. */
  perform(action: NodeAction, node: string, shard?: ShardId): Promise<string>;
  /** Cuts the nodes of the group off from all others, until that is healed. */
  partition(group: readonly string[]): Promise<string>;
  /** Ends all injected faults. */
  healAll(): Promise<string>;
  /** Adds a node to the cluster. `onProgress`: how far it has come, in a few words. */
  addNode(onProgress: (text: string) => void): Promise<string>;
  /** Writes one key, of `shard` if given, through the node, or through the others if it does not run; resolves with the result as a sentence. */
  write(node: string, shard?: ShardId, onSent?: WriteListener): Promise<string>;
  /** Lends `work` a client that may change the keys of a database. */
  withKeys<T>(database: number, work: (keys: Keys) => Promise<T>): Promise<T>;
  /** Starts continuous writes, or stops them (null). `notify` reports failures and recoveries. By default, they go to every shard. */
  setSteadyWrites(
    node: string | null,
    notify: (text: string, failed: boolean) => void,
    shard?: ShardId,
  ): void;
  /** Closes connections, stops continuous writes, and takes back a node that is still being added. The cluster keeps running. */
  close(): void;
}
