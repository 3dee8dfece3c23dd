/** Nodes that conclave knows and the cluster does not, and the reverse. */

import { expect, test } from 'vitest';
import type { Finding } from '../../src/cluster/api/clusters.js';
import { registerMembers } from '../../src/cluster/local/members/save-members.js';
import { requireClusterRecord, withVotes } from '../../src/cluster/local/registry/cluster-record.js';
import { saveClusterRecord } from '../../src/cluster/local/registry/registry.js';
import { adding } from '../cluster/local/cluster-record.js';
import { freeBasePort } from '../cluster/local/free-ports.js';
import { Cluster } from './cluster.js';

const ENGINES = ['raft', 'paxos'] as const;

/** What is left of `conclave node add` if it is killed right after it has registered the node. */
async function interruptJoin(cluster: Cluster, id: string): Promise<void> {
  const clientPort = await freeBasePort(1);
  const record = requireClusterRecord(cluster.home, 'default');
  const address = { id, host: '127.0.0.1', clientPort, peerPort: clientPort + 100 };
  registerMembers(cluster.home, record, [address], adding(id));
}

async function changeAsClient(
  cluster: Cluster,
  engine: (typeof ENGINES)[number],
  ...words: readonly string[]
): Promise<void> {
  const at = engine === 'raft' ? (await cluster.leader()).id : 'n1';
  const answer = await cluster.command('exec', '--at', at, '--', engine.toUpperCase(), ...words);
  expect(answer).toContain('OK');
}

/** Leaves out pauses that are over, since a busy machine causes them. */
async function findings(cluster: Cluster): Promise<readonly string[]> {
  const { stdout } = await cluster.run('doctor', '--json');
  const all: readonly Finding[] = JSON.parse(stdout).findings;
  return all.filter(({ isOver }) => !isOver).map(({ command, kind }) => `${kind}: ${command}`);
}

test.each(ENGINES)(
  'under %s, a node that never became a member is left alone until it is removed',
  async (engine) => {
    const cluster = await Cluster.up({ timing: 'default', nodes: 3, flags: ['--engine', engine] });
    await interruptJoin(cluster, 'n4');
    expect(await findings(cluster)).toEqual(['stray node: conclave node add']);
    await cluster.command('node', 'kill', 'n3');
    await cluster.command('up');
    await cluster.command('node', 'restart', 'all');
    expect(cluster.pid('n4')).toBeNull();
    await cluster.healthy();
    // Someone may start it all the same.
    await cluster.command('node', 'start', 'n4');
    await cluster.healthy();
    expect(await cluster.command('status')).toMatch(/n4 +running, not a member/);
    const refused = await cluster.run('node', 'replace', 'n4');
    expect(refused.stderr).toContain('conclave node remove n4');
    expect(await cluster.command('node', 'remove', 'n4')).toBe('n4 removed\n');
    expect(await findings(cluster)).toEqual([]);
    expect(cluster.ids).toEqual(['n1', 'n2', 'n3']);
    // The reverse: a client adds a member that has no process here.
    await changeAsClient(cluster, engine, 'ADD', 'n9', '127.0.0.1', '7999', '8999');
    expect(await findings(cluster)).toEqual(['stray node: conclave node remove n9']);
    expect(await cluster.command('node', 'remove', 'n9')).toBe('n9 removed\n');
    expect(await findings(cluster)).toEqual([]);
  },
);

test.each(ENGINES)(
  'under %s, a node whose command was killed after it got its vote starts again',
  async (engine) => {
    const cluster = await Cluster.up({ timing: 'default', nodes: 1, flags: ['--engine', engine] });
    await cluster.command('node', 'add');
    // As the killed command leaves it.
    const record = requireClusterRecord(cluster.home, 'default');
    saveClusterRecord(cluster.home, { ...withVotes(record, ['n2'], false), operations: [adding('n2')] });
    await cluster.command('down');
    expect(await cluster.command('up')).toMatch(/n2 +running /);
    await cluster.command('node', 'kill', 'n2');
    expect((await cluster.run('put', 'key', 'value', '--timeout', '1s')).stderr).toMatch(
      /n2 crashed.*conclave up/s,
    );
    await cluster.command('up');
    expect(await findings(cluster)).toEqual(['stray node: conclave node add']);
    await cluster.command('node', 'promote', 'n2');
    expect(await findings(cluster)).toEqual([]);
    // A client removes it, as does a command that is killed before it deletes the files.
    await changeAsClient(cluster, engine, 'REMOVE', 'n2');
    expect((await cluster.run('node', 'replace', 'n2')).stderr).toContain('n2 has already been removed');
  },
);
