/** When a leader may keep its speculation from one turn to the next. */
import { expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { EntryKind, LogEntry } from '../../../../src/protocols/consensus/types.js';
import { encodeCommand, setCommandTime } from '../../../../src/server/store/codec/command-codec.js';
import { ScriptAborted } from '../../../../src/server/store/commands/scripts/interpreter.js';
import { Speculation } from '../../../../src/server/store/commands/scripts/speculation.js';
import { Store } from '../../../../src/server/store/store.js';
import { TEST_SEED } from '../../../seed.js';
import { ABORT, script, UNTIMED, words } from '../../replica/script-cluster.js';
import { digestOf, Machine, plain, replayed, START_MS } from '../machine.js';

const CONDITIONS = {
  interpreter: UNTIMED,
  isOutOfMemory: false,
  keepsEvaluated: true,
};
const encoded = (text: string): Uint8Array => encodeCommand(words(...text.split(' ')), 0);
const viaScript = (text: string): Uint8Array =>
  encodeCommand(words('EVAL', 'return redis.pcall(unpack(ARGV))', '0', ...text.split(' ')), 0);

class Leader {
  readonly store = new Store();
  readonly log: LogEntry[] = [];
  term = 1;
  nowMs = START_MS;
  speculation = this.begin();

  get lastLogIndex(): number {
    return this.log.length;
  }

  entries(from: number, to: number): LogEntry[] {
    return this.log.slice(from - 1, to);
  }

  begin(): Speculation {
    const speculation = new Speculation(
      this.store.appliedKeys,
      this.store.lastApplied,
      this.store.timeMs,
      () => 0,
    );
    expect(speculation.followLog(this)).toBe(true);
    return speculation;
  }

  run(request: Uint8Array): ReturnType<Speculation['run']> {
    return this.speculation.run(request, this.nowMs, CONDITIONS);
  }

  append(payload: Uint8Array): void {
    setCommandTime(payload, this.nowMs);
    this.log.push(new LogEntry(this.log.length + 1, this.term, EntryKind.Command, payload));
  }

  apply(count: number): void {
    for (const { data, index } of this.entries(this.store.lastApplied + 1, this.store.lastApplied + count))
      this.store.apply(index, data);
  }

  canContinue(payload = viaScript('GET k')): boolean {
    return this.speculation.canContinue(this, this.store.lastApplied, [{ payload }]);
  }
}

it('a speculation answers like the store while the store applies its entries', () => {
  const random = new Random(TEST_SEED, 'speculation');
  const templates = [
    ...['SET # 1', 'INCR #', 'DEL #', 'RENAME # #', 'COPY # # REPLACE', 'PEXPIRE # 20', 'PTTL #', 'DBSIZE'],
    ...[`RPUSH # ${'x'.repeat(1500)} #`, 'RPUSH # #', 'LREM # 1 #', 'LPOP #', 'LLEN #', 'LINDEX # -1'],
  ];
  const [leader, machine] = [new Leader(), new Machine()];
  let continued = 0;
  for (let step = 0; step < 600; step += 1) {
    const template = templates[random.integer(0, templates.length - 1)] ?? '';
    const text = template.replaceAll('#', () => `k${random.integer(0, 3)}`);
    leader.nowMs += random.integer(0, 2);
    machine.nowMs = leader.nowMs;
    const expected = machine.run(text);
    if (text !== 'DBSIZE' && random.next() < 0.3) leader.append(encoded(text));
    else {
      if (leader.canContinue()) continued += 1;
      else leader.speculation = leader.begin();
      expect(leader.speculation.followLog(leader)).toBe(true);
      const { payload, reply } = leader.run(viaScript(text));
      expect(plain(reply), `${text.slice(0, 30)} with seed ${TEST_SEED}`).toEqual(expected);
      leader.append(payload);
    }
    leader.apply(random.integer(0, 2));
  }
  expect(continued).toBeGreaterThan(100);
  leader.apply(leader.lastLogIndex);
  expect(digestOf(leader.store)).toBe(digestOf(replayed(leader.log.map(({ data }) => data))));
});

const ENDINGS: Readonly<Record<string, (leader: Leader) => void>> = {
  'its effects were not appended': (leader) => leader.run(viaScript('INCR k')),
  'another entry has the place of its effects': (leader) => {
    leader.run(viaScript('INCR k'));
    leader.append(encoded('SET other 1'));
  },
  'its effects have another time': (leader) => {
    const { payload } = leader.run(viaScript('INCR k'));
    leader.nowMs += 1;
    leader.append(payload);
  },
  'the store is ahead of it': (leader) => {
    leader.append(encoded('SET k 5'));
    leader.apply(2);
  },
  'the term has changed': (leader) => {
    leader.term += 1;
  },
  'it has swapped databases': (leader) => leader.append(leader.run(viaScript('SWAPDB 0 1')).payload),
  'it has grown large': (leader) => leader.append(leader.run(viaScript('SETRANGE k 600000 x')).payload),
  'a script was aborted': (leader) => {
    const request = encodeCommand(script(`redis.call('incr', 'k'); ${ABORT}`), 0);
    expect(() => leader.run(request)).toThrow(ScriptAborted);
    leader.append(encoded('SET other 1'));
  },
};

it.each(Object.entries(ENDINGS))('a speculation does not continue if %s', (_title, end) => {
  const leader = new Leader();
  leader.append(leader.run(viaScript('INCR k')).payload);
  expect(leader.canContinue()).toBe(true);
  end(leader);
  expect(leader.canContinue()).toBe(false);
});

it('a transaction with watched keys gets a new speculation', () => {
  const watched = [{ database: 0, key: 'k', version: 0 }];
  const request = encodeCommand({ kind: 'transaction', watched, commands: [script('return 1')] }, 0);
  expect(new Leader().canContinue(request)).toBe(false);
});
