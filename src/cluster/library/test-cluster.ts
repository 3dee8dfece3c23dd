/// <reference lib="esnext.disposable" preserve="true" />
/** A cluster as tests see it. Everything here is public; docs/testing/run-tests.md introduces it. */
import type { EngineName } from '../../contracts/report/engines.js';
import type { ClusterAccess } from './client.js';

export interface ClusterOptions {
  /**
   * By default, `url` and `environment` name the endpoint, one address that survives the loss of any node. With false, they name the first
   * node. With true and without `standalone`, the endpoint answers as a node of a Redis Cluster.
   */
  readonly endpoint?: boolean;
  /** The endpoint answers as one Redis, and not as a node of a Redis Cluster. Not with `shards`. Default: true without them. */
  readonly standalone?: boolean | undefined;
  /** The endpoint keeps its connections open while a majority of the nodes lives, or of each shard's replicas. Default: false. */
  readonly keepConnections?: boolean | undefined;
  /** Sync each write to disk before acknowledging it. Without this, writes survive killed nodes but not a power failure. */
  readonly sync?: boolean | undefined;
  /** The leader answers reads without asking the followers while it has a lease. Only under Raft. Default: true, except in slow motion. */
  readonly leaseReads?: boolean | undefined;
  /** Fewer heartbeats while nothing happens, and a quicker failover after a kill. Only under Raft. Default: true, except in slow motion. */
  readonly adaptiveHeartbeat?: boolean | undefined;
  /** The port of the endpoint on `localhost`. If the port is taken, the start fails with `PORT_TAKEN`. By default a free one. */
  readonly port?: number | undefined;
  /** The endpoint also listens on this IP address, such as `'0.0.0.0'`. Beyond loopback, it needs `password`. */
  readonly bind?: string | undefined;
  /** What clients must send; `url` and `environment` contain it. By default there is none. */
  readonly password?: string | undefined;
  /** Every port speaks only TLS. `url` then begins with `rediss://`, and `environment.REDIS_CA_FILE` names the authority. Default: false. */
  readonly tls?: boolean | undefined;
  /** The paths of your own certificate and of its key. They turn `tls` on. */
  readonly tlsCertFile?: string | undefined;
  readonly tlsKeyFile?: string | undefined;
  /** The path of the authority that must have signed the certificates of clients. It turns `tls` on. */
  readonly tlsCaCertFile?: string | undefined;
  /** If false, conclave's certificate names no IP address, as on hosted services. Default: true. */
  readonly tlsIpAddresses?: boolean | undefined;
  /** Files that fill the cluster before it is returned, as `conclave import` reads them. Paths are relative to the working directory. */
  readonly data?: string | readonly string[] | undefined;
  /** 1 to 9; 3 by default. */
  readonly nodes?: number | undefined;
  /** `raft` (the default) has a leader; `paxos` decides each key separately. */
  readonly engine?: EngineName | undefined;
  /** Splits the keys into 1 to 64 shards, with the slots of Redis Cluster. Only under Raft. By default every node has every key. */
  readonly shards?: number | undefined;
  /** With `shards`: the number of nodes that have each shard; 3 by default. */
  readonly replicas?: number | undefined;
  /** With `shards`: nodes answer `MOVED` as Redis Cluster does, instead of forwarding. Default: false. */
  readonly redirects?: boolean | undefined;
  /** Such as `['a', 'b', 'c']`. The nodes take these zones in turn, and the replicas of a shard lie in different ones. Not on etcd. */
  readonly zones?: string | readonly string[] | undefined;
  /** With `zones`: how long a message takes from one to another, in milliseconds or such as `'2ms,a:c=70ms'`. Default: no time. */
  readonly zoneDelay?: number | string | readonly string[] | undefined;
  /** Memory for the data of each node, in bytes or such as `'64mb'`; by default a share of the machine's. */
  readonly maxMemory?: number | string | undefined;
  /** Redis's `notify-keyspace-events`, such as `'Ex'`, for every node from its start. Only under Raft. By default none are sent. */
  readonly notifyKeyspaceEvents?: string | undefined;
  /** The interval of heartbeats in milliseconds; 50 by default. */
  readonly heartbeatMs?: number | undefined;
  /** The shortest election timeout in milliseconds; 300 by default. Raise it if a busy machine causes elections. */
  readonly electionTimeoutMs?: number | undefined;
  /** `slow` makes heartbeats and elections slow enough to follow. Default: `normal`. */
  readonly tempo?: 'normal' | 'slow' | undefined;
  /** The client port of the first node. If a port is taken, the start fails with `PORT_TAKEN`. By default free ones. */
  readonly basePort?: number | undefined;
  /** The path of the etcd program, for the engine `etcd`; by default the one on the path. */
  readonly etcdBinary?: string | undefined;
  /** How long each operation may take, in milliseconds; 10,000 by default. */
  readonly timeoutMs?: number | undefined;
}

/**
 * Names nodes: `n1`, `n1,n3` or `['n1', 'n3']`, `leader`, `followers`, `random`, `minority`, `majority` or `all`. A random choice
 * is made among the nodes on which the action has an effect. For one shard: `leader:3`, `followers:3`, `replicas:key=user:1001`.
 * With `keepConnections`, `proxy` can stand wherever a name can. With `zones`, so can `zone:b`.
 */
export type Selector = string | readonly string[];

/**
 * `leader`: a majority confirms the leader. `healthy`: every node can serve, and any endpoint answers. `converged`: healthy, and
 * every node has applied the same log to the same data. `commit>=N`: log index N is committed.
 * Only `healthy` exists under Paxos.
 * With shards, the first three cover every shard, unless a number or a key follows: `leader:3`, `healthy:key=user:1001`.
 */
export type WaitCondition =
  | 'leader'
  | 'healthy'
  | 'converged'
  | `commit>=${number}`
  | `${'leader' | 'healthy' | 'converged'}:${string}`
  | `commit:${string}>=${number}`;

/** What happens to a command; `conclave fault command --help` describes each. For example `delay 2s` or `error READONLY`. */
export type CommandEffect =
  | 'lose-reply'
  | 'lose-later-replies'
  | 'silence'
  | 'lose-request'
  | 'lose-write'
  | 'failover'
  | 'cut-off'
  | 'expire'
  | 'steal-lock'
  | 'stale-read'
  | 'forget-scripts'
  | `delay ${string}`
  | `error ${'READONLY' | 'LOADING' | 'BUSY' | 'OOM' | 'NOSCRIPT' | 'MASTERDOWN' | 'NOREPLICAS' | 'TRYAGAIN' | 'CLUSTERDOWN'}`;

export interface FailOptions {
  /** Only commands with a key that matches this pattern, such as `till:*`. */
  readonly key?: string | undefined;
  /** Lets this many matching commands pass first. */
  readonly skip?: number | undefined;
  /** How many commands to strike: 1 by default, `Infinity` for all. */
  readonly times?: number | undefined;
  /** Strikes only this share of the matching commands, from 0 to 1. */
  readonly probability?: number | undefined;
  /** Decides which commands `probability` strikes; 1 by default. */
  readonly seed?: number | undefined;
}

export interface RestartOptions {
  /**
   * Restarts one node at a time, leaders last, and waits until each has caught up. The names are returned in that order. Rejects with
   * `RESTART_REFUSED` before a step that would cost the cluster or a shard its majority. Default: false, so all stop at once.
   */
  readonly rolling?: boolean | undefined;
}

export interface StrikeOptions {
  /** How many strikes to wait for; 1 by default. */
  readonly count?: number | undefined;
  /** By default that of the cluster. */
  readonly timeoutMs?: number | undefined;
}

/** A command that a fault has struck. */
export interface Strike {
  /** Milliseconds since the epoch. */
  readonly atMs: number;
  /** The node that had the connection of the client. */
  readonly node: string;
  /** In upper case. */
  readonly command: string;
  /** Its first keys. Long ones are cut. */
  readonly keys: readonly string[];
}

export interface TestNode {
  /** Such as `n1`. */
  readonly id: string;
  readonly host: string;
  /** For Redis clients. */
  readonly port: number;
}

/**
 * A running cluster. Its nodes are processes on this machine; they and their files are gone after `stop`, and also if this process
 * ends in any other way. Every method rejects with a `UserError`.
 */
export interface TestCluster extends ClusterAccess {
  readonly nodes: readonly TestNode[];
  /** The address of the endpoint, for any Redis client. With `endpoint: false`, it is that of the first node. */
  readonly url: string;
  /** `REDIS_URL` and more, for programs that the test starts: the variables of `conclave run`. */
  readonly environment: Readonly<Record<string, string>>;

  /**
   * The name of the leader. Waits until a majority confirms one. With shards, pass the number of a shard or a key; otherwise it is the
   * leader of the metadata group, which has no keys.
   */
  leader(shardOrKey?: number | string): Promise<string>;
  waitFor(condition: WaitCondition): Promise<void>;

  /** Ends processes without warning, as a crash would. Returns the names of the nodes, like the next five. */
  kill(nodes: Selector): Promise<readonly string[]>;
  /** Suspends processes: they keep their connections, but neither send nor answer. */
  pause(nodes: Selector): Promise<readonly string[]>;
  resume(nodes: Selector): Promise<readonly string[]>;
  /** Starts nodes that are down, with the data that they had. */
  start(nodes: Selector): Promise<readonly string[]>;
  /** Stops nodes in an orderly way, then starts them again. */
  restart(nodes: Selector, options?: RestartOptions): Promise<readonly string[]>;
  /** Without an argument, ends the cluster and deletes its data. Otherwise, stops these nodes in an orderly way. */
  stop(): Promise<void>;
  stop(nodes: Selector): Promise<readonly string[]>;

  /** Splits the network. Nodes of different groups cannot reach each other; all that are not named form one more group. */
  partition(...groups: Selector[]): Promise<string>;
  /** Cuts nodes off from all others. Clients still reach them. */
  isolate(nodes: Selector): Promise<string>;
  /** Delays every message between nodes, for example by `100ms`. */
  delay(time: string): Promise<string>;
  /**
   * Begins any fault of `conclave fault`, in the same words: `fault('drop', '--probability', '0.1', '--for', '10s')`. Like the
   * three above, it resolves once the fault is in force, with the name to `heal` it by.
   */
  fault(...words: string[]): Promise<string>;
  /**
   * Deletes the keys that have a time to live, as a Redis that is short of memory does, and resolves with their number. `all`: also
   * those without one. `key`: only those that match this pattern.
   */
  evict(options?: { readonly all?: boolean; readonly key?: string }): Promise<number>;
  /**
   * Strikes the next matching command of a Redis client: `failNext('EVALSHA', 'lose-reply')`. `match` is a command, `@write`, `@read`,
   * `@script` or `script:SHA`. Resolves like `fault`.
   */
  failNext(match: string, effect: CommandEffect, options?: FailOptions): Promise<string>;
  /**
   * Resolves once a fault of `failNext` or `fault('command', …)` has struck, with its first 1,000 strikes. Rejects with `NOT_STRUCK` if
   * the time is over or the fault has ended before that.
   */
  waitForStrike(fault: string, options?: StrikeOptions): Promise<readonly Strike[]>;
  /** Ends these faults; without an argument, all of them. */
  heal(...faults: string[]): Promise<void>;

  /** The same as `stop()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
