/** Commands that count distinct elements approximately. A command that fails changes nothing. */
import type { hyperLogLogCommands } from '../../../../base/resp/catalog/hyperloglog.js';
import { type BinaryString, ErrorReply, OK, type Reply, SimpleString } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { upToZero } from '../../errors.js';
import type { LongTask } from '../../long-task.js';
import { refuse } from '../../refusal.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import { countInSlices, inSlices } from '../elements/slices.js';
import { WorkBudget } from '../elements/work-budget.js';
import type { Execution, Handlers } from '../execution.js';
import { atOnce } from '../long-handlers.js';
import { Counter } from './counter.js';
import { estimate } from './estimate.js';
import { forEachRun, REGISTER_COUNT } from './sparse.js';

const COUNTERS_BETWEEN_PAUSES = 8;
const NO_KEY = new ErrorReply('ERR The specified key does not exist');
const NOT_SPARSE = new ErrorReply('ERR HLL encoding is not sparse');

export const hyperLogLogHandlers: Handlers<typeof hyperLogLogCommands> = {
  PFADD: atOnce(pfadd),
  PFCOUNT: atOnce(pfcount),
  PFDEBUG: pfdebug,
  PFMERGE: atOnce(pfmerge),
};

function* pfadd(execution: Execution, [, key = '', ...elements]: readonly BinaryString[]): LongTask<Reply> {
  const old = readCounter(execution, key);
  const counter = old ?? new Counter();
  const raised = yield* countInSlices(elements, (element) => counter.add(element));
  if (old !== null && raised === 0) return 0;
  counter.invalidateCache();
  execution.saveString(key, counter.value);
  return 1;
}

function* pfcount(execution: Execution, [, ...keys]: readonly BinaryString[]): LongTask<Reply> {
  const counters = readCounters(execution, keys);
  return keys.length === 1 ? (counters[0]?.count ?? 0) : estimate(yield* union(counters));
}

function* pfmerge(execution: Execution, [, ...keys]: readonly BinaryString[]): LongTask<Reply> {
  const [destination = ''] = keys;
  const counters = readCounters(execution, keys);
  const registers = yield* union(counters);
  const merged = readCounter(execution, destination) ?? new Counter();
  // The destination is one of the counters, so no register becomes lower.
  if (counters.some(({ runs }) => runs === null)) merged.setDense(registers);
  else yield* raiseAll(merged, registers);
  merged.invalidateCache();
  execution.saveString(destination, merged.value);
  return OK;
}

/** One register after the other, since that decides the bytes of a sparse counter. */
function* raiseAll(counter: Counter, registers: Uint8Array): LongTask<void> {
  const own = counter.registers;
  if (Buffer.compare(own, registers) === 0) return;
  yield* inSlices(REGISTER_COUNT, (from, to) => {
    for (let at = from; at < to; at += 1)
      if (registers[at] !== own[at]) counter.raise(at, registers[at] as number);
  });
}

function pfdebug(execution: Execution, [, subcommand = '', key = '']: readonly BinaryString[]): Reply {
  const counter = readCounter(execution, key) ?? refuse(NO_KEY);
  const { runs } = counter;
  const name = upperCase(subcommand);
  if (name === 'ENCODING') return new SimpleString(runs === null ? 'dense' : 'sparse');
  if (name === 'DECODE')
    return runs === null ? NOT_SPARSE : new ReplyBudget(execution).take(describeRuns(runs));
  if (name !== 'GETREG' && name !== 'TODENSE') {
    const shown = upToZero(subcommand)
      .slice(0, 128)
      .replace(/[\r\n]/g, ' ');
    return new ErrorReply(`ERR Unknown PFDEBUG subcommand '${shown}'`);
  }
  if (name === 'GETREG') new ReplyBudget(execution).expect(REGISTER_COUNT + 1);
  counter.makeDense();
  if (runs !== null) execution.saveString(key, counter.value);
  return name === 'GETREG' ? [...counter.registers] : Number(runs !== null);
}

function describeRuns(runs: BinaryString): BinaryString {
  const words: string[] = [];
  forEachRun(runs, (value, _first, length, isLong) =>
    words.push(value > 0 ? `v:${value},${length}` : `${isLong ? 'Z' : 'z'}:${length}`),
  );
  return words.join(' ');
}

function* union(counters: readonly Counter[]): LongTask<Uint8Array> {
  const registers = new Uint8Array(REGISTER_COUNT);
  for (const [at, counter] of counters.entries()) {
    counter.mergeInto(registers);
    if ((at + 1) % COUNTERS_BETWEEN_PAUSES === 0) yield;
  }
  return registers;
}

/** All are read before the first pause, since the keys may change during one. */
function readCounters(execution: Execution, keys: readonly BinaryString[]): readonly Counter[] {
  const budget = new WorkBudget();
  return [...new Set(keys)].flatMap((key) => {
    const record = execution.findString(key);
    return record === null ? [] : new Counter(budget.take(record.string));
  });
}

function readCounter(execution: Execution, key: BinaryString): Counter | null {
  const record = execution.findString(key);
  return record === null ? null : new Counter(record.string);
}
