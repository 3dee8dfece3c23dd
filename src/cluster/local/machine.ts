/**
 * The manager decides, and a machine acts. `real-machine/` is this computer, and the tests have one in memory. Both keep the contract
 * in `test/cluster/local/machine.test.ts`.
 */

import type { EtcdPlace } from '../../base/process/call-etcd.js';
import type { ProcessIdentity } from '../../base/process/process-identity.js';
import type { ProcessState } from '../../base/process/table/process-table.js';
import type { Clock, Waiting } from '../../base/system/poll.js';
import type { Partner } from '../../door/partners/ask-partner.js';
import type { NodeProgram } from '../../door/partners/server-commands.js';
import type { NodeAddress } from '../api/backend.js';
import type { ConnectOptions } from '../client/connect-to-node.js';
import type { NodeConnection } from '../client/node-connection.js';

export interface Machine extends Files, Locks, Processes, Network, Clock, Waiting {}

/** A read returns null or nothing for what does not exist, and throws a `UserError` for what it may not see. */
export interface Files {
  /** Also true for what this user may not see. */
  isThere(path: string): boolean;
  listFolder(folder: string): readonly string[];
  listSubfolders(folder: string): readonly string[];
  factsOf(path: string): { readonly size: number; readonly mtimeMs: number; isFile(): boolean } | null;
  readText(file: string): string | null;
  readBytes(file: string, start?: number, bytesMax?: number): Buffer | null;
  /** Accepts what editors save. Throws `DAMAGED_FILE`. */
  readJson(file: string): unknown;
  /** These three throw the errors of the system, which the caller explains. Only the owner may enter a new folder. */
  makeFolder(folder: string): void;
  append(file: string, text: string): void;
  /** A reader sees the old content or the new one, even after a crash. */
  save(file: string, text: string, options?: SaveOptions): void;
  /** Creates the folder of `to` if needed. */
  move(from: string, to: string): void;
  /** Removes a folder with its content. Does not follow links, and ignores what does not exist. */
  remove(path: string): void;
  /** Never fails. */
  removeIfEmpty(folder: string): void;
  /** Whether the disk is so full that a node cannot even log why it exits. False if the folder does not exist. */
  isFull(folder: string): boolean;
}

export interface SaveOptions {
  /** Other users who may enter the folder can read it. */
  readonly isPublic?: boolean;
  /** What must survive a power failure; by default the content. `folder`, for data folders, adds the names of file and folder. */
  readonly sync?: 'nothing' | 'content' | 'folder';
}

/** A process that holds a lock or works on an operation. */
export interface Holder extends ProcessIdentity {
  /** The name of its socket file. */
  readonly socket?: string | undefined;
}

export interface Locks {
  /** Creates the file with its text in one step, and announces the holder beside it. False if the file exists. */
  createLock(file: string, text: string, holder?: Holder): boolean;
  newHolder(identity: ProcessIdentity): Holder;
  /** From now on, other containers that share the folder see that the holder is alive. */
  announce(folder: string, holder: Holder | undefined): void;
  /** For a holder that has finished or ended, which may be another process. */
  withdraw(folder: string, holder: Holder | undefined): void;
  isAlive(folder: string, holder: Holder): boolean;
  /** These two remove what killed processes have left of their announcements. */
  removeDeadSockets(folder: string): void;
  removeDeadSocketsBelow(folder: string): Promise<void>;
  /** Whether a node or an endpoint has locked the folder, in whichever container. */
  isLocked(folder: string): Promise<boolean>;
}

/** `base/process` describes the methods that have no comment here. */
export interface Processes {
  ownIdentity(): ProcessIdentity;
  /** Resolves before the node has opened its ports. A failure to start shows as its end. */
  startNode(order: NodeOrder): Promise<StartedProcess>;
  startEndpoint(file: string, logFile: string, partner?: Partner): Promise<StartedEndpoint>;
  /** The nodes and endpoints that were started with a file of this home, whatever their files say now. */
  findServers(homeFolder: string, place: 'here' | 'in containers'): readonly NodeProcess[];
  stateOf(identity: ProcessIdentity): ProcessState;
  refreshStates(identities: Iterable<ProcessIdentity | null>): Promise<void>;
  isEnding(identity: ProcessIdentity): boolean;
  maySignal(identity: ProcessIdentity): boolean;
  signalProcess(identity: ProcessIdentity, signal: NodeJS.Signals): boolean;
  namespaceOf(pid: number | 'self', kind: 'net'): number | undefined;
  isTableRefused(): boolean;
  /** A process that the kernel kills for lack of memory logs nothing. Undefined if the system does not count such kills. */
  countMemoryKills(): number | undefined;
}

export interface NodeOrder extends NodeProgram {
  /** It is asked to start the node, so that the two can pass sockets. */
  readonly partner?: Partner | undefined;
  /** Keeps the node in the foreground: this gets a copy of its log, and the node stops when this process ends. */
  readonly onLog?: ((text: string) => void) | undefined;
}

export interface StartedProcess {
  /** Null if the process ended before it could be identified. */
  readonly identity: ProcessIdentity | null;
  /** Null while the process runs, then its exit code or signal. */
  ended(): string | null;
}

/** `answer` is what the process has printed; empty if it has ended or hangs instead. */
export type StartedEndpoint = Pick<StartedProcess, 'identity'> & { readonly answer: string };

export interface NodeProcess {
  readonly identity: ProcessIdentity;
  readonly cluster: string;
  readonly node: string;
}

export type Connection = Pick<NodeConnection, 'address' | 'call' | 'close' | 'isOpen'>;

export interface Network {
  /** Whether no program listens on the port right now. Throws `PORT_FORBIDDEN`. */
  isPortFree(port: number): Promise<boolean>;
  /** The code of the system error that keeps an endpoint from listening there, or null. Port 0 checks only the address. */
  obstacleAt(place: { readonly bind?: string | undefined; readonly port: number }): Promise<string | null>;
  /** Occupies the port until the result is called or this process ends. Null if it is taken. */
  holdPort(port: number): Promise<(() => void) | null>;
  portClaims(clusterFolder: string): PortClaims;
  /** It needs no answer, since a process that is busy or paused still has its port. */
  acceptsConnections(host: string, port: number, timeoutMs: number): Promise<boolean>;
  /** Whether the system shows which user holds the other end of a connection. */
  canTellUsers(): Promise<boolean>;
  isEndpointAnswering(host: string, port: number, pid: number, timeoutMs: number): Promise<boolean>;
  callEtcd<Answer>(place: EtcdPlace, path: string, body?: object): Promise<Answer>;
  connectToNode(address: NodeAddress, options: Omit<ConnectOptions, 'host'>): Promise<Connection>;
}

/** What one cluster tells the other homes of this user about its ports. Claims may be lost or left over, and never fail. */
export interface PortClaims {
  add(port: number): void;
  remove(port: number): void;
  removeAll(except?: readonly number[]): void;
  /** The folders of the other clusters that claim the port. That includes all that did so before the last `add`. */
  rivals(port: number): readonly string[];
}
