/**
 * How the endpoint fences the connections to a node that it has given up. Their clients go on through another node, so what they have left
 * behind must not take effect later. A closed socket cannot say that: a node that wakes up first reads what was buffered.
 *
 * Each connection belongs to a _generation_, which the endpoint tells the node. For each node, a file has the present generation, and the
 * endpoint raises it before any client can go on. The node looks at the file before it takes requests. It may be paused right after that,
 * so whoever decides a write looks again. A look is one read from an open file, which costs too little to be worth avoiding.
 *
 * For that, each write carries the generation of its connection. Under Raft, the leader looks when it takes a batch. From there on the log
 * keeps the order, so a pause after the look does no harm. Under Paxos, the proposer looks once a majority has promised its ballot.
 */
import { closeSync, constants, openSync, readSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../base/errors/user-error.js';
import type { NodeId } from '../../protocols/consensus/types.js';

/** The folder of the endpoint, in that of its cluster. No node can have this name. */
export const ENDPOINT_FOLDER = '.endpoint';

/** The content of a file. It matters only to running processes of one machine, so it has that machine's byte order and is never synced. */
const stored = new Float64Array(1);

function fileOf(clusterFolder: string, node: NodeId): string {
  return join(clusterFolder, ENDPOINT_FOLDER, `${node}.generation`);
}

function generationIn(descriptor: number): number {
  return readSync(descriptor, stored, 0, stored.byteLength, 0) === stored.byteLength ? (stored[0] ?? 0) : 0;
}

/**
 * Fences all earlier connections to the node, and returns the generation of later ones. Throws the errors of the disk.
 *
 * Generations follow the clock, so they also rise after the folder was deleted. The file is changed in place, because nodes keep it open.
 */
export function beginGeneration(clusterFolder: string, node: NodeId): number {
  // A node may belong to another user than the endpoint, as under sudo.
  const descriptor = openSync(fileOf(clusterFolder, node), constants.O_RDWR | constants.O_CREAT, 0o644);
  try {
    const next = generationIn(descriptor) + 1;
    const generation = Number.isSafeInteger(next) ? Math.max(next, Date.now()) : Date.now();
    stored[0] = generation;
    writeSync(descriptor, stored, 0, stored.byteLength, 0);
    return generation;
  } finally {
    closeSync(descriptor);
  }
}

/** A node's view of the files. */
export class Generations {
  private readonly descriptors = new Map<NodeId, number>();

  constructor(private readonly clusterFolder: string) {}

  /** Whether the endpoint has given up its connections of this generation to `node`. */
  readonly isFenced = (node: NodeId, generation: number): boolean => {
    const present = this.read(node);
    if (present >= generation) return present > generation;
    // The endpoint stores a generation before it uses it, so the open file has been replaced. That also frees the files of former members.
    this.close();
    return this.read(node) > generation;
  };

  close(): void {
    for (const descriptor of this.descriptors.values()) closeSync(descriptor);
    this.descriptors.clear();
  }

  private read(node: NodeId): number {
    let descriptor = this.descriptors.get(node);
    if (descriptor === undefined) {
      descriptor = attempt(() => openSync(fileOf(this.clusterFolder, node), 'r'));
      if (descriptor === undefined) return 0;
      this.descriptors.set(node, descriptor);
    }
    return generationIn(descriptor);
  }
}
