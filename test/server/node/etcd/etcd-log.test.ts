/** What a node takes from the log of its etcd process. */
import pino from 'pino';
import { expect, test } from 'vitest';
import type { ReplicaEvent } from '../../../../src/contracts/trace/events.js';
import { MemberNames } from '../../../../src/server/node/etcd/election-events.js';
import { EtcdLog } from '../../../../src/server/node/etcd/etcd-log.js';

/** etcd 3.4.23 gave these members the ids in the lines below. */
const MEMBERS = [7507, 7510].map((peerPort, at) => ({ id: `n${at + 1}`, host: '127.0.0.1', peerPort }));
const TOKEN = 'fde280a4-c57d-440a-93ac-99a600e8e012';

function read(...lines: readonly (string | object)[]) {
  const events: ReplicaEvent[] = [];
  const logged: { level: string; msg: string }[] = [];
  const options = { base: {}, timestamp: false, formatters: { level: (level: string) => ({ level }) } };
  const log = pino(options, { write: (line: string) => void logged.push(JSON.parse(line)) });
  const etcd = new EtcdLog(new MemberNames(MEMBERS, TOKEN), {
    log,
    record: (event) => void events.push(event),
  });
  for (const line of lines) etcd.add(typeof line === 'string' ? line : JSON.stringify(line));
  return { events, logged, etcd };
}

const raftLine = (msg: string): object => ({
  level: 'info',
  ts: '2026-01-01',
  caller: 'raft/raft.go:1',
  msg,
});

test('a member that was added again has another id, which the log names with its address', () => {
  const added = { 'added-peer-id': 'abcdef0123456789', 'added-peer-peer-urls': ['http://127.0.0.1:7510'] };
  const { logged } = read(
    { level: 'info', msg: 'added member', ...added },
    { level: 'warn', msg: 'slow', peer: 'abcdef0123456789' },
  );
  expect(logged).toMatchObject([{ msg: 'slow', peer: 'n2' }]);
});

test('a member that has left its port keeps its id, which the log names with its socket', () => {
  const update = {
    'updated-remote-peer-id': 'abcdef0123456789',
    'updated-remote-peer-urls': ['unix://n2:2380'],
  };
  const { logged } = read(
    { level: 'info', msg: 'updated member', ...update },
    { level: 'warn', msg: 'slow', peer: 'abcdef0123456789' },
  );
  expect(logged).toMatchObject([{ msg: 'slow', peer: 'n2' }]);
});

test('elections become events that name the members', () => {
  const { events, logged } = read(
    raftLine('7b9a1155eb2d9234 is starting a new election at term 4'),
    raftLine('7b9a1155eb2d9234 became pre-candidate at term 4'),
    raftLine('7b9a1155eb2d9234 received MsgPreVoteResp from 46beed43fa213018 at term 4'),
    raftLine('7b9a1155eb2d9234 became candidate at term 5'),
    raftLine('7b9a1155eb2d9234 received MsgVoteResp rejection from 46beed43fa213018 at term 5'),
    raftLine('7b9a1155eb2d9234 became leader at term 5'),
  );
  expect(events).toEqual([
    { type: 'electionStarted', term: 4, preVote: true },
    { type: 'voteReceived', term: 4, voter: 'n2', preVote: true, granted: true },
    { type: 'electionStarted', term: 5, preVote: false },
    { type: 'voteReceived', term: 5, voter: 'n2', preVote: false, granted: false },
    { type: 'roleChanged', term: 5, from: 'candidate', to: 'leader', reason: 'won the election' },
  ]);
  expect(logged).toEqual([]);
});

test('warnings and errors are logged, everyday lines are not', () => {
  const { logged } = read(
    { level: 'info', msg: 'added member' },
    { level: 'warn', msg: 'established TCP streaming connection with remote peer' },
    { level: 'warn', msg: 'exceeded recommended request limit' },
    {
      level: 'warn',
      msg: 'lost TCP streaming connection with remote peer',
      'remote-peer-id': '46beed43fa213018',
    },
    { level: 'panic', msg: 'out of luck', caller: 'main.go:1' },
  );
  expect(logged).toEqual([
    {
      level: 'warn',
      part: 'etcd',
      msg: 'lost TCP streaming connection with remote peer',
      'remote-peer-id': 'n2',
    },
    { level: 'error', part: 'etcd', msg: 'out of luck' },
  ]);
});

test('the reason of its end is in its last errors', () => {
  const { etcd } = read(
    { level: 'fatal', msg: 'discovery failed', error: 'cannot access data directory' },
    'panic: runtime error',
  );
  expect(etcd.explain('exit code 1')).toMatchObject({
    code: 'ETCD_ENDED',
    message:
      'The etcd process of this node ended (exit code 1). Its last errors: discovery failed: cannot access data directory; panic: runtime error',
  });
});
