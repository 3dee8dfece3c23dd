/** Three Raft nodes with sockets and files. One falls behind and catches up from a snapshot, and then all of them restart. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Node } from './node.js';

const voters = ['n1', 'n2', 'n3'];
const running = new Map();
const ports = new Map();
const folder = mkdtempSync(join(tmpdir(), 'raft-over-tcp-'));
process.on('exit', () => rmSync(folder, { recursive: true }));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

async function start(id) {
  running.set(id, new Node(id, voters, join(folder, `${id}.json`)));
  await running.get(id).start(ports);
}

function stop(id) {
  running.get(id).stop();
  running.delete(id);
}

async function until(condition) {
  while (!condition()) await sleep(10);
}

const leader = () => [...running.values()].find(({ core }) => core.role === 'leader');
const allHave = (key, value) => [...running.values()].every(({ values }) => values[key] === value);
const show = (id) => console.log(`  ${id} has ${JSON.stringify(running.get(id).values)}`);

/** A new leader may discard a write, so this proposes it once in each term. Setting a key twice does no harm here. */
async function write(key, value) {
  let term;
  while (!allHave(key, value)) {
    const node = leader();
    if (node && node.core.term !== term) term = node.propose(key, value).term;
    await sleep(10);
  }
  console.log(`write ${key} = ${value}`);
}

for (const id of voters) await start(id);
await write('a', 1);

console.log('n3 stops');
stop('n3');
for (const [key, value] of Object.entries({ b: 2, c: 3, d: 4, e: 5, f: 6 })) await write(key, value);

await start('n3');
await until(() => allHave('f', 6));
console.log(
  `n3 restarts, and catches up from ${running.get('n3').hasReceivedSnapshot ? 'a snapshot' : 'the log'}`,
);
show('n3');

console.log('all nodes restart from their files');
voters.forEach(stop);
for (const id of voters) await start(id);
await until(() => allHave('f', 6));
voters.forEach(show);
voters.forEach(stop);
