import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { ErrorReply, type Reply } from '../../../../../src/base/resp/reply.js';
import { majorityOf } from '../../../../../src/protocols/consensus/quorum.js';
import { Register } from '../../../../../src/protocols/paxos/register.js';
import { type KeyList, KeySurvey } from '../../../../../src/server/replica/engines/paxos/key-survey.js';
import { RegisterIndex } from '../../../../../src/server/replica/engines/paxos/register-index.js';
import { RegisterTable, registerOf } from '../../../../../src/server/replica/engines/paxos/register-table.js';
import { SingleKeyMachine } from '../../../../../src/server/store/single-key.js';

const NODES = ['n1', 'n2', 'n3'];
const TIMEOUT_MS = 3000;
const machine = new SingleKeyMachine();

function stateOf(key: string, ...options: string[]): string | null {
  const command = { kind: 'single', database: 0, arguments: ['SET', key, 'v', ...options] } as const;
  return machine.run(null, command, 0).state;
}

/** Acceptors with registers set by a test, and a survey that runs on the first of them. */
class Acceptors {
  readonly registers = NODES.map(() => new RegisterTable());
  readonly silent = new Set<string>();
  nowMs = 0;
  wallMs = 1000;
  /** Nodes whose acceptors may have lost keys. */
  readonly recovering = new Set<string>();
  /** Number of pages requested from other nodes. */
  asked = 0;

  accept(node: string, key: string, counter: number, state: string | null): void {
    const ballot = { counter, nodeId: 'n1' };
    const register = new Register(ballot, { ballot, value: { state, changes: [] } });
    this.registers[NODES.indexOf(node)]?.set(registerOf(0, key), register);
  }

  survey(): KeySurvey {
    const indexes = this.registers.map((registers) => new RegisterIndex(registers));
    const survey: KeySurvey = new KeySurvey(
      indexes[0]!,
      {
        core: {
          id: 'n1',
          isRecovering: this.recovering.has('n1'),
          isEstablished: !this.recovering.has('n1'),
          nodes: NODES,
          configurationVersion: 0,
          isQuorum: (nodes) => [...nodes].length >= majorityOf(NODES.length),
        },
        host: {
          nowMs: () => this.nowMs,
          wallMs: () => this.wallMs,
          random: () => 0.5,
          defer: setImmediate,
          log: console,
        },
        turns: {
          send: (to, sent) => {
            this.asked += 1;
            if (sent.type !== 'survey' || sent.message.type !== 'listKeys') return false;
            if (!this.silent.has(to)) {
              const isRecovering = this.recovering.has(to);
              const page = indexes[NODES.indexOf(to)]!.page(sent.message);
              survey.listed(to, { request: sent.message.request, isRecovering, ...page });
            }
            return true;
          },
        },
      },
      TIMEOUT_MS,
    );
    return survey;
  }
}

function ask(survey: KeySurvey, ...words: string[]): Reply[] {
  const replies: Reply[] = [];
  survey.read({ kind: 'single', database: 0, arguments: words }, 'linearizable', (reply) =>
    replies.push(reply),
  );
  return replies;
}

describe('commands on all keys', () => {
  it('a deleted key is not listed, even if an acceptor that was down still has it', () => {
    const acceptors = new Acceptors();
    acceptors.accept('n1', 'k', 1, stateOf('k'));
    acceptors.accept('n2', 'k', 2, null);
    acceptors.silent.add('n3');
    expect(ask(acceptors.survey(), 'KEYS', '*')).toEqual([[]]);
    expect(ask(acceptors.survey(), 'DBSIZE')).toEqual([0]);
    expect(ask(acceptors.survey(), 'RANDOMKEY')).toEqual([null]);
  });

  it('a key is listed if only another acceptor has it', () => {
    const acceptors = new Acceptors();
    acceptors.accept('n2', 'k', 1, stateOf('k'));
    acceptors.silent.add('n3');
    expect(ask(acceptors.survey(), 'KEYS', '*')).toEqual([['k']]);
    expect(ask(acceptors.survey(), 'SCAN', '0')).toEqual([['0', ['k']]]);
    expect(ask(acceptors.survey(), 'RANDOMKEY')).toEqual(['k']);
  });

  it('an acceptor that may have lost keys does not count towards a majority, even on this node', () => {
    const acceptors = new Acceptors();
    acceptors.accept('n2', 'k', 1, stateOf('k'));
    for (const node of ['n1', 'n3']) {
      acceptors.recovering.clear();
      acceptors.silent.clear();
      acceptors.recovering.add(node);
      expect(ask(acceptors.survey(), 'KEYS', '*')).toEqual([['k']]);
      acceptors.silent.add('n2');
      expect(ask(acceptors.survey(), 'KEYS', '*')).toEqual([]);
    }
  });

  it('a list for a backup has deleted keys too, and says where a majority agrees', () => {
    const acceptors = new Acceptors();
    for (const node of ['n1', 'n2']) acceptors.accept(node, 'agreed', 1, stateOf('agreed'));
    acceptors.accept('n1', 'newer', 3, stateOf('newer'));
    acceptors.accept('n2', 'newer', 2, stateOf('newer'));
    acceptors.accept('n2', 'unfinished deletion', 4, null);
    acceptors.silent.add('n3');
    const next = vi.fn();
    acceptors.survey().list({ database: 0, fromHash: 0 }, () => expect.unreachable(), next);
    const [{ agreed, keys }] = next.mock.lastCall as [KeyList];
    expect([...keys].sort()).toEqual(['agreed', 'newer', 'unfinished deletion']);
    expect([...agreed]).toEqual([['agreed', { counter: 1, nodeId: 'n1' }]]);
  });

  it('a stale read is rejected if this node may have lost keys', () => {
    const acceptors = new Acceptors();
    acceptors.accept('n2', 'k', 1, stateOf('k'));
    acceptors.recovering.add('n1');
    const command = { kind: 'single', database: 0, arguments: ['KEYS', '*'] } as const;
    acceptors.survey().read(command, 'stale', (reply) => expect(reply).toEqual(['k']));
    expect.assertions(1);
  });

  it('an expired key is not listed', () => {
    const acceptors = new Acceptors();
    for (const node of NODES) acceptors.accept(node, 'k', 1, stateOf('k', 'PXAT', '2000'));
    expect(ask(acceptors.survey(), 'DBSIZE')).toEqual([1]);
    acceptors.wallMs = 2000;
    expect(ask(acceptors.survey(), 'DBSIZE')).toEqual([0]);
  });

  it('without a majority, reads fail after the timeout, and stale reads at once', () => {
    const acceptors = new Acceptors();
    acceptors.accept('n1', 'k', 1, stateOf('k'));
    acceptors.silent.add('n2').add('n3');
    const survey = acceptors.survey();
    const replies = ask(survey, 'DBSIZE');
    acceptors.nowMs = TIMEOUT_MS - 1;
    survey.tick();
    expect(replies).toEqual([]);
    acceptors.nowMs = TIMEOUT_MS;
    survey.tick();
    expect((replies[0] as ErrorReply).message).toMatch(/^CLUSTERDOWN no majority/);
    const command = { kind: 'single', database: 0, arguments: ['DBSIZE'] } as const;
    survey.read(command, 'stale', (reply) => expect(reply).toBe(1));
  });

  it('a lost request is repeated, but only to nodes that have not answered', () => {
    const acceptors = new Acceptors();
    acceptors.silent.add('n2').add('n3');
    const survey = acceptors.survey();
    const replies = ask(survey, 'DBSIZE');
    acceptors.silent.clear();
    acceptors.nowMs = 100;
    survey.tick();
    expect(replies).toEqual([0]);
  });

  it('invalid arguments get the same errors as in the machine', () => {
    const survey = new Acceptors().survey();
    expect(ask(survey, 'SCAN', 'x')).toEqual([new ErrorReply('ERR invalid cursor')]);
    expect(ask(survey, 'SCAN', '0', 'COUNT', '0')).toEqual([new ErrorReply('ERR syntax error')]);
  });

  it('a scan lists each key exactly once, no matter which majority answers each page', async () => {
    const keys = fc.uniqueArray(fc.string({ maxLength: 6 }), { maxLength: 60 });
    await fc.assert(
      fc.property(
        keys,
        fc.integer({ min: 1, max: 20 }),
        fc.iterator(fc.nat(2), { minLength: Infinity }),
        (names, count, chance) => {
          const acceptors = new Acceptors();
          for (const name of names) {
            const away = chance.next().value;
            const holders = NODES.filter((_, at) => at !== away);
            for (const node of holders) acceptors.accept(node, name, 1, stateOf(name));
          }
          const survey = acceptors.survey();
          const found: string[] = [];
          let cursor = '0';
          do {
            const away = chance.next().value;
            acceptors.silent.clear();
            acceptors.silent.add(NODES[1 + ((away ?? 0) % 2)] ?? '');
            const [reply] = ask(survey, 'SCAN', cursor, 'COUNT', String(count));
            const [next, page] = reply as [string, string[]];
            found.push(...page);
            cursor = next;
          } while (cursor !== '0');
          expect(found.sort()).toEqual([...names].sort());
        },
      ),
    );
  });
});
