/** A recovery that begins again because the members have changed: what belongs to the first attempt must count for nothing. */
import { expect, it } from 'vitest';
import type { SurveyMessage } from '../../../../../src/server/replica/contract/replica-message.js';
import type { PaxosParts } from '../../../../../src/server/replica/engines/paxos/paxos-parts.js';
import { RegisterRecovery } from '../../../../../src/server/replica/engines/paxos/register-recovery.js';
import { RegisterTable } from '../../../../../src/server/replica/engines/paxos/register-table.js';
import { HASH_LIMIT } from '../../../../../src/server/store/keyspace/key-hash.js';
import { DATABASE_COUNT } from '../../../../../src/server/store/keyspace/keyspace.js';

const BALLOT = { counter: 3, nodeId: 'n2' };
const ACCEPTED = { ballot: BALLOT, value: { state: 'v', changes: [] } };
const REGISTER = { promised: BALLOT, accepted: ACCEPTED, isChosen: true };

function start() {
  const done: string[] = [];
  const sent: { readonly to: string; readonly message: SurveyMessage }[] = [];
  const core = {
    id: 'n1',
    nodes: ['n1', 'n2'],
    configurationVersion: 1,
    recoveryStep: 'copying',
    recoveryNumber: 1,
    copy: () => done.push('copied'),
    endCopying: () => done.push('ended'),
  };
  const parts = {
    core,
    registers: new RegisterTable(),
    host: { nowMs: () => 0, random: () => 0 },
    turns: {
      send: (to: string, { message }: { message: SurveyMessage }) => sent.push({ to, message }),
      wake: () => {},
    },
  };
  const recovery = new RegisterRecovery(parts as unknown as PaxosParts, '/nowhere');
  recovery.tick();
  /** The request that was sent last. */
  const asked = (): { readonly request: number; readonly type: string } => {
    const { message } = sent.at(-1) ?? { message: null };
    if (message === null || !('request' in message)) throw new Error('nothing was asked');
    return message;
  };
  /** Begins again, now with n3, which may have accepted other values. */
  const beginAgain = (): void => {
    Object.assign(core, { nodes: ['n1', 'n2', 'n3'], recoveryNumber: 2 });
    recovery.tick();
  };
  return { asked, beginAgain, done, recovery, sent };
}

const NO_KEYS = { keys: [], nextHash: HASH_LIMIT, isRecovering: false };

it('ends once every database of every peer is copied, also the internal one', () => {
  const { asked, done, recovery } = start();
  for (let database = 0; database <= DATABASE_COUNT; database += 1) {
    expect(done).toEqual([]);
    recovery.listed('n2', { ...NO_KEYS, request: asked().request });
  }
  expect(done).toEqual(['ended']);
});

it('does not end with the last answer of an earlier attempt', () => {
  const { asked, beginAgain, done, recovery, sent } = start();
  for (let database = 1; database < DATABASE_COUNT; database += 1) {
    recovery.listed('n2', { ...NO_KEYS, request: asked().request });
  }
  const { request } = asked();
  beginAgain();
  const { length } = sent;
  recovery.listed('n2', { ...NO_KEYS, request });
  expect([done, sent.length]).toEqual([[], length]);
});

it('does not copy a register that an earlier attempt has asked for', () => {
  const { asked, beginAgain, done, recovery, sent } = start();
  const keys = [{ key: 'k', ballot: BALLOT }] as never;
  recovery.listed('n2', { ...NO_KEYS, keys, request: asked().request });
  const { request, type } = asked();
  expect(type).toBe('inspectRegister');
  beginAgain();
  const { length } = sent;
  recovery.inspected('n2', request, REGISTER);
  expect([done, sent.length]).toEqual([[], length]);
});
