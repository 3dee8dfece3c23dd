/** A dashboard that has something to show in every view. */
import { NOTHING_KNOWN, RecentChanges } from '../../../src/ui/dashboard/model/coordination.js';
import type { CommandListener } from '../../../src/ui/dashboard/source.js';
import { event, HEALTHY, NOON_MS } from './cluster.js';
import { Desk, type DeskOptions } from './hand-fed-source.js';
import { seen } from './seen-command.js';
import { Data } from './view/key-data.js';

export async function busyDesk(options: DeskOptions = {}, reports = HEALTHY): Promise<Desk> {
  const data = new Data().run(
    'SET greeting hello',
    'HSET user:1 name Ada',
    'HSET user:2 name Alan',
    'RPUSH jobs a b',
  );
  const followCommands = ({ onSeen }: CommandListener) => {
    for (const line of ['SET greeting hello', 'HSET user:1 name Ada']) onSeen(seen(line));
    return () => {};
  };
  const entries = [16, 17].map((index) => ({ index, term: 3, text: `SET greeting ${index}` }));
  const isPaxos = options.engine === 'paxos';
  const lines = [{ timeMs: NOON_MS, text: isPaxos ? 'started' : 'became leader in term 3', isBad: false }];
  const desk = new Desk({
    ...options,
    readKeys: data.read,
    readSizes: data.sizes,
    followCommands,
    inspection: { entries: isPaxos ? [] : entries, lines },
  });
  desk.source.inspectLog = async () => entries;
  const changes = new RecentChanges();
  changes.add({ revision: 17, type: 'put', key: 'greeting', value: 'hello', last: true }, NOON_MS);
  const holder = {
    owner: 'laptop:4711',
    token: 1_800_000_000_000_000,
    value: null,
    ttlMs: 10_000,
    remainingMs: 6000,
  };
  const known = {
    ...{ ...NOTHING_KNOWN, nowMs: NOON_MS, readMs: NOON_MS, watch: { node: 'n2' } },
    ...{ locks: [{ name: 'deploy', holder, waiters: [] }], changes: changes.newest },
  };
  desk.source.coordination = { current: () => known, follow: () => () => {}, subscribe: () => () => {} };
  const election = [
    event({ type: 'electionStarted', node: 'n1', term: 3, preVote: false }),
    event({ type: 'voteReceived', node: 'n1', term: 3, voter: 'n2', preVote: false, granted: true }),
  ];
  await desk.feed(...reports, ...(isPaxos ? [] : election));
  return desk;
}
