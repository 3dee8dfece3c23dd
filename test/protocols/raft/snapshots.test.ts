/** Snapshots, and sending them to a follower that lags behind the log (dissertation, chapter 5). */
import { beforeEach, describe, expect, it } from 'vitest';
import { encodeConfiguration } from '../../../src/protocols/consensus/configuration.js';
import { EntryKind, LogEntry, type SnapshotMetadata } from '../../../src/protocols/consensus/types.js';
import type { InstallSnapshot } from '../../../src/protocols/raft/messages.js';
import { Network } from './network.js';
import {
  append,
  ask,
  command,
  logOf,
  logText,
  makeLeader,
  only,
  propose,
  settle,
  snapshotPiece,
  start,
  three,
  ticks,
  voters,
} from './single.js';

const metadata: SnapshotMetadata = { index: 5, term: 2, configuration: three };

/** A network in which n3 has missed so much that the leader's log no longer has it. */
function lagging(entries = 20): Network {
  const network = new Network();
  network.elect('n1');
  network.isolate('n3');
  for (let put = 0; put < entries; put += 1) network.put('n1', `value-${put}`);
  network.node('n1').takeSnapshot();
  network.put('n1', 'after');
  network.heal();
  return network;
}

describe('taking a snapshot', () => {
  it('drops the log, and keeps the term and the configuration at its end', () => {
    const network = new Network();
    network.elect('n1');
    network.put('n1', 'a');
    const { core } = network.node('n1');
    expect(network.node('n1').takeSnapshot()).toEqual({ index: 2, term: 1, configuration: three });
    expect(core.entries(1, 2)).toEqual([]);
    expect([core.snapshotIndex, core.lastLogIndex, core.lastLogTerm]).toEqual([2, 2, 1]);
    expect(core.snapshotMetadataAt(2)).toEqual({ index: 2, term: 1, configuration: three });
  });

  it('does not interrupt replication', () => {
    const network = new Network();
    network.elect('n1');
    network.put('n1', 'a');
    for (const node of network.all) node.takeSnapshot();
    network.put('n1', 'b');
    for (const node of network.all) expect(node.machine).toEqual(['a', 'b']);
    expect(network.sent.some((message) => message.type === 'installSnapshot')).toBe(false);
  });

  it('survives a restart', () => {
    const network = new Network();
    network.elect('n1');
    network.put('n1', 'a');
    for (const node of network.all) node.takeSnapshot();
    network.put('n1', 'b');
    for (const node of network.all) node.crash();
    for (const node of network.all) node.start();
    network.elect('n2');
    for (const node of network.all) expect(node.machine).toEqual(['a', 'b']);
  });

  it('fails for entries that are not applied, and is ignored if a newer one exists', () => {
    const core = start({ configuration: voters('n1') });
    makeLeader(core);
    expect(() => core.compact({ index: 2, term: 1, configuration: three })).toThrow(/not applied/);
    propose(core);
    settle(core);
    core.compact({ index: 2, term: 1, configuration: three });
    core.compact({ index: 1, term: 1, configuration: three });
    expect(core.snapshotIndex).toBe(2);
  });

  it('may keep the log for followers that are only slightly behind', () => {
    const core = start({ configuration: voters('n1') });
    makeLeader(core);
    propose(core);
    settle(core);
    core.snapshotTaken({ index: 2, term: 1, configuration: three });
    expect(core.snapshotIndex).toBe(2);
    expect(logText(core)).toEqual(['1@1', '2@1']);
  });
});

describe('sending a snapshot', () => {
  it('brings a follower that lags behind the log up to date', () => {
    const network = lagging();
    network.tick(30);
    expect(network.node('n3').machine).toEqual(network.node('n1').machine);
    expect(network.node('n3').eventsOf('snapshotInstalled')).toHaveLength(1);
    expect(network.node('n1').core.followers()).toMatchObject([{}, { id: 'n3', state: 'replicate' }]);
  });

  it('happens in pieces, each sent after the previous one was answered', () => {
    const network = lagging();
    network.tick(30);
    const pieces = network.sent.filter((message) => message.type === 'installSnapshot') as InstallSnapshot[];
    expect(pieces.length).toBeGreaterThan(10);
    expect(pieces.map((piece) => piece.offset)).toEqual(pieces.map((_piece, place) => place * 8));
    expect(pieces.map((piece) => piece.done)).toEqual(
      pieces.map((_piece, place) => place === pieces.length - 1),
    );
  });

  it('continues where it stopped if a piece is lost', () => {
    const network = lagging();
    let pieces = 0;
    network.loses = (message) => message.type === 'installSnapshot' && ++pieces % 4 === 0;
    network.tick(400);
    expect(network.node('n3').machine).toEqual(network.node('n1').machine);
    expect(network.node('n3').snapshotBytesReceived).toBe(network.node('n1').disk.snapshot?.bytes.length);
  });

  it('continues where it stopped if an answer is lost', () => {
    const network = lagging();
    let answers = 0;
    network.loses = (message) => message.type === 'installSnapshotResponse' && ++answers % 3 === 0;
    network.tick(400);
    expect(network.node('n3').machine).toEqual(network.node('n1').machine);
    expect(network.node('n3').snapshotBytesReceived).toBe(network.node('n1').disk.snapshot?.bytes.length);
  });

  it('restarts from the beginning if the follower crashes', () => {
    const network = lagging();
    let pieces = 0;
    network.loses = (message) => message.type === 'installSnapshot' && ++pieces > 5;
    network.tick(10);
    network.node('n3').crash();
    network.node('n3').start();
    network.heal();
    network.tick(60);
    expect(network.node('n3').machine).toEqual(network.node('n1').machine);
  });

  it('restarts with the snapshot of the next leader if the leader crashes', () => {
    const network = lagging();
    network.node('n2').takeSnapshot();
    let pieces = 0;
    network.loses = (message) => message.type === 'installSnapshot' && ++pieces > 5;
    network.tick(10);
    network.node('n1').crash();
    network.heal();
    network.elect('n2');
    network.tick(60);
    expect(network.node('n3').machine).toEqual(network.node('n2').machine);
  });

  it('switches to a newer snapshot if there is one', () => {
    const network = lagging();
    let pieces = 0;
    network.loses = (message) => message.type === 'installSnapshot' && ++pieces > 5;
    network.tick(10);
    network.put('n1', 'newer');
    const newer = network.node('n1').takeSnapshot();
    network.heal();
    network.tick(60);
    expect(network.node('n3').machine).toEqual(network.node('n1').machine);
    expect(
      network
        .node('n3')
        .eventsOf('snapshotInstalled')
        .map((event) => event.index),
    ).toEqual([newer?.index]);
  });

  it('counts the follower as active', () => {
    const network = new Network({ size: 2 });
    network.elect('n1');
    for (let put = 0; put < 30; put += 1) network.put('n1', `value-${put}`);
    network.node('n1').takeSnapshot();
    const empty = network.node('n2');
    empty.crash();
    empty.disk.entries.clear();
    empty.start();
    network.loses = (message) => message.type === 'installSnapshot';
    network.tick(200);
    expect(network.node('n1').core.role).toBe('leader');
  });
});

describe('receiving a snapshot', () => {
  let core = start();
  const answersTo = (offset: number, data: string, done = false, from = 'n2', about = metadata) =>
    only(ask(core, snapshotPiece(from, 2, about, offset, data, done)), 'installSnapshotResponse');

  beforeEach(() => {
    core = start({ entries: logOf(1, 1), term: 1 });
  });

  it('accepts pieces in order and reports how many bytes it has', () => {
    expect(answersTo(0, 'abc')).toMatchObject([{ receivedBytes: 3, matchIndex: 0 }]);
    expect(answersTo(3, 'de')).toMatchObject([{ receivedBytes: 5 }]);
  });

  it('ignores duplicates, pieces after a gap, and pieces from the middle of an unknown snapshot', () => {
    expect(answersTo(3, 'de')).toMatchObject([{ receivedBytes: 0 }]);
    answersTo(0, 'abc');
    expect(answersTo(0, 'abc')).toMatchObject([{ receivedBytes: 3 }]);
    expect(answersTo(9, 'xyz')).toMatchObject([{ receivedBytes: 3 }]);
  });

  it('does not mix the pieces of two leaders, because the bytes of their snapshots may differ', () => {
    answersTo(0, 'abc');
    expect(
      only(ask(core, snapshotPiece('n3', 3, metadata, 3, 'de', false)), 'installSnapshotResponse'),
    ).toMatchObject([{ to: 'n3', receivedBytes: 0 }]);
  });

  it('acknowledges it only once it is durable', () => {
    expect(answersTo(0, 'abc', true)).toEqual([]);
    expect(core.commitIndex).toBe(0);
    core.snapshotInstalled(metadata);
    expect(only(settle(core).messages, 'installSnapshotResponse')).toMatchObject([{ matchIndex: 5 }]);
    expect([core.commitIndex, core.appliedIndex, core.lastLogIndex, core.lastLogTerm]).toEqual([5, 5, 5, 2]);
  });

  it('does not append entries while installing it, because they would be lost', () => {
    answersTo(0, 'abc', true);
    const message = append('n2', 2, {
      prevLogIndex: 2,
      prevLogTerm: 1,
      entries: [command(3, 2)],
      leaderCommit: 3,
    });
    const [answer] = only(ask(core, message), 'appendEntriesResponse');
    expect(answer).toMatchObject({ success: true, matchIndex: 0 });
    expect([core.lastLogIndex, core.commitIndex]).toEqual([2, 0]);
    core.snapshotInstalled(metadata);
    expect(core.lastLogIndex).toBe(5);
  });

  it('ignores further pieces while installing it', () => {
    answersTo(0, 'abc', true);
    core.step(snapshotPiece('n2', 2, metadata, 0, 'abc', true));
    const { effects, messages } = settle(core);
    expect([messages, effects.flatMap((effect) => effect.snapshotPieces)]).toEqual([[], []]);
  });

  it('does not campaign while installing it', () => {
    answersTo(0, 'abc', true);
    ticks(core, 50);
    expect(core.role).toBe('follower');
  });

  it('requests a damaged one again from the beginning', () => {
    answersTo(0, 'abc', true);
    core.snapshotRejected(metadata);
    expect(only(settle(core).messages, 'installSnapshotResponse')).toMatchObject([
      { receivedBytes: 0, matchIndex: 0 },
    ]);
    expect(answersTo(0, 'abc')).toMatchObject([{ receivedBytes: 3 }]);
  });

  it('discards the whole log if it conflicts (hashicorp/raft #704)', () => {
    core = start({ entries: logOf(1, 1, 1, 1, 1, 1, 1), term: 1 });
    answersTo(0, 'abc', true);
    core.snapshotInstalled(metadata);
    expect([core.lastLogIndex, core.lastLogTerm]).toEqual([5, 2]);
    const next = append('n2', 2, { prevLogIndex: 5, prevLogTerm: 2, entries: [command(6, 2)] });
    expect(only(ask(core, next), 'appendEntriesResponse')).toMatchObject([{ success: true, matchIndex: 6 }]);
  });

  it('does not count new entries as durable when the write of the discarded ones completes', () => {
    core = start({ term: 1 });
    core.step(append('n3', 1, { entries: logOf(1, 1, 1, 1, 1, 1, 1) }));
    core.step(snapshotPiece('n2', 2, metadata, 0, 'abc', true));
    const discarded = core.takeEffects();
    core.snapshotInstalled(metadata);
    core.persisted(discarded.persist?.sequence ?? 0);
    const entries = [command(6, 2), command(7, 2)];
    core.step(append('n2', 2, { prevLogIndex: 5, prevLogTerm: 2, entries }));
    core.takeEffects();
    core.step(append('n2', 2, { prevLogIndex: 7, prevLogTerm: 2 }));
    const heartbeat = only(core.takeEffects().messages, 'appendEntriesResponse');
    expect(heartbeat).toMatchObject([{ success: true, matchIndex: 5 }]);
  });

  it('ignores the remains of a conflicting log on disk after a restart', () => {
    const restarted = start({ entries: logOf(1, 1, 1, 1, 1, 1, 1), term: 2, snapshot: metadata });
    expect(logText(restarted)).toEqual([]);
    expect(restarted.lastLogIndex).toBe(5);
    const beyond = start({ entries: logOf(1, 1, 1, 1, 1, 1, 1).slice(5), term: 2, snapshot: metadata });
    expect(beyond.lastLogIndex).toBe(5);
    const later = start({ entries: logOf(1, 1, 1, 1, 1, 3), term: 4, snapshot: metadata });
    expect(later.lastLogIndex).toBe(5);
    const good = start({ entries: logOf(1, 1, 1, 1, 2, 2, 3), term: 3, snapshot: metadata });
    expect(logText(good)).toEqual(['6@2', '7@3']);
  });

  it('keeps a log that has its last entry, and downloads nothing', () => {
    core = start({ entries: logOf(1, 1, 1, 1, 2, 2), term: 2 });
    core.step(snapshotPiece('n2', 2, metadata, 0, 'abc', true));
    const { messages, effects } = settle(core);
    expect(only(messages, 'installSnapshotResponse')).toMatchObject([{ matchIndex: 5 }]);
    expect(effects.flatMap((effect) => effect.snapshotPieces)).toEqual([]);
    expect([core.commitIndex, core.lastLogIndex]).toEqual([5, 6]);
  });

  it('answers, but does not install, one that is behind the commit index', () => {
    core = start({ entries: logOf(1, 1, 1, 1, 2, 2, 2), term: 2 });
    ask(core, append('n2', 2, { prevLogIndex: 7, prevLogTerm: 2, leaderCommit: 7 }));
    expect(answersTo(0, 'abc', true)).toMatchObject([{ matchIndex: 7 }]);
    expect([core.commitIndex, core.snapshotIndex, core.lastLogIndex]).toEqual([7, 0, 7]);
    // Nor does it if its own snapshot has replaced the entries.
    core.compact(core.snapshotMetadataAt(7));
    expect(answersTo(0, 'abc', true)).toMatchObject([{ matchIndex: 7 }]);
    expect(core.snapshotIndex).toBe(7);
  });

  it('throws an InvariantError for a gap between snapshot and log', () => {
    expect(() => start({ entries: [command(9, 2)], term: 2, snapshot: metadata })).toThrow(/gap/);
  });

  it('adopts its configuration', () => {
    const configuration = voters('n1', 'n2', 'n3', 'n4', 'n5');
    answersTo(0, 'abc', true, 'n2', { ...metadata, configuration });
    core.snapshotInstalled({ ...metadata, configuration });
    expect(core.configuration).toEqual(configuration);
  });

  it('replaces a later configuration that was never committed', () => {
    const lost = new LogEntry(7, 1, EntryKind.Configuration, encodeConfiguration(voters('n1')));
    const entries = [...logOf(1, 1, 1, 1, 1, 1), lost];
    core = start({ entries, term: 1 });
    expect(core.configuration).toEqual(voters('n1'));
    answersTo(0, 'abc', true);
    core.snapshotInstalled(metadata);
    expect(core.configuration).toEqual(metadata.configuration);
    // The entry may still be on the disk.
    expect(start({ entries, term: 2, snapshot: metadata }).configuration).toEqual(metadata.configuration);
  });
});
