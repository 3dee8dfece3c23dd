/**
 * Ports for the clusters of a test file. Test files run in parallel, and a node that restarts must find its
 * port free. So each file gets a block of ports that no other file uses, in this test run or another.
 */
import { once } from 'node:events';
import { connect, createServer, type Server } from 'node:net';
import { Ports } from '../../../src/cluster/local/ports/ports.js';
import { isPortFree } from '../../../src/cluster/local/real-machine/network.js';
import { realHome } from '../../../src/cluster/local/real-machine/real-machine.js';

const FIRST_BLOCK = 10_000;
const BLOCK_PORTS = 500;
/** All blocks are below the ports that the system assigns to outgoing connections. */
const BLOCK_COUNT = 40;
/** The offset in the block for clusters that choose their own ports. */
const CHOSEN_PORTS = 1;
/** The offset for clusters whose ports a test sets; their peer ports are 100 higher. */
const FIXED_PORTS = 200;
const FIXED_STEP = 10;
const FIXED_COUNT = 10;
/** The offset for other programs. */
const OTHER_PORTS = 400;
const OTHER_COUNT = 100;

let block: { readonly base: number; readonly holder: Server } | null = null;
let fixedCount = 0;
let otherCount = 0;

/** Takes a block until this process ends. The process that listens on the first port of a block owns it. */
export async function takePortBlock(): Promise<void> {
  const start = Math.floor(Math.random() * BLOCK_COUNT);
  while (block === null) {
    for (let step = 0; step < BLOCK_COUNT && block === null; step += 1) {
      const base = FIRST_BLOCK + ((start + step) % BLOCK_COUNT) * BLOCK_PORTS;
      const holder = await listenOn(base);
      if (holder !== null) block = { base, holder };
    }
  }
  block.holder.unref();
  process.env.CONCLAVE_BASE_PORT = String(block.base + CHOSEN_PORTS);
}

/** A base port with free client and peer ports for `count` nodes, which no other cluster will use. */
export async function freeBasePort(count: number): Promise<number> {
  for (;;) {
    const base = ownBlock() + FIXED_PORTS + (fixedCount % FIXED_COUNT) * FIXED_STEP;
    fixedCount += 1;
    // The ports of etcd are among those for other programs, which a test may have started first.
    const ids = Array.from({ length: count }, (_, place) => `n${place}`);
    const isFree = await new Ports(realHome('/nowhere'), '').requireForNodes(ids, base, true).then(
      () => true,
      () => false,
    );
    if (isFree) return base;
  }
}

/** The first of a hundred ports for other programs of a test. */
export function otherPorts(): number {
  return ownBlock() + OTHER_PORTS;
}

/** One of these ports that is free. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = otherPorts() + (otherCount % OTHER_COUNT);
    otherCount += 1;
    if (await isPortFree(port)) return port;
  }
}

/** Rejects unless a program listens on the port. `isPortFree` would hold the port just when that program wants to open it. */
export async function requireListening(port: number): Promise<void> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  socket.destroy();
}

function ownBlock(): number {
  if (block === null) throw new Error('no block of ports was taken');
  return block.base;
}

function listenOn(port: number): Promise<Server | null> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(null));
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => resolve(server));
  });
}
