/** Details that are queried only while the user looks at them: the log of a node, its log file, and the registers of Paxos. */

import { MapReply, type Reply } from '../../../../base/resp/reply.js';
import { processHost } from '../../../../base/system/process-host.js';
import { toBinary } from '../../../../base/text/binary-text.js';
import { toPrintable } from '../../../../base/text/printable.js';
import { hasOwnLog } from '../../../../contracts/report/engines.js';
import { entryMatcher } from '../../../../contracts/report/entry-text.js';
import { listOf, readFields, text } from '../../../../contracts/report/fields.js';
import { type HeldRegister, REGISTER_FIELDS } from '../../../../contracts/report/paxos-report.js';
import type { ShardId } from '../../../../contracts/shards/slots.js';
import type { HeldFact } from '../../../../contracts/trace/ballots/ballot-fact.js';
import { isLaterBallot } from '../../../../contracts/trace/ballots/ballot-text.js';
import { describeConfiguration } from '../../../../contracts/trace/describe-event.js';
import { shortText } from '../../../../contracts/trace/steps.js';
import { decodeConfiguration } from '../../../../protocols/consensus/configuration.js';
import type { EntryPosition, Inspection, RegisterInspection, SoughtWrite } from '../../../api/observation.js';
import { answerTimeoutMs } from '../../../api/timeouts.js';
import { connectToAny } from '../../../client/connect-to-any.js';
import { connectToNode } from '../../../client/connect-to-node.js';
import type { NodeConnection } from '../../../client/node-connection.js';
import { kindOf } from '../../registry/cluster-kind.js';
import type { ClusterRecord, MemberAddress } from '../../registry/cluster-record.js';
import type { Home } from '../../registry/home.js';
import { lastLines } from '../../registry/intact-data.js';
import { credentialsOf } from '../../registry/password.js';

const LINES_MAX = 50;
/** A node describes so many entries without missing a heartbeat. */
const SEARCHED_PAGE_ENTRIES = 200;
/** Under heavy load, the log grows faster than it is searched. */
const SEARCHED_PAGES_MAX = 250;

/** Leaves out what is not available, for example because the node is down. */
export async function inspectNode(
  home: Home,
  record: ClusterRecord,
  node: string,
  shard?: ShardId,
): Promise<Inspection> {
  const entries = hasOwnLog(kindOf(record))
    ? await inspectLog(record, node, null, shard).catch(() => [])
    : [];
  return { entries, lines: newestLines(home, record, node) };
}

/** See `Observer.inspectLog`. */
export async function inspectLog(
  record: ClusterRecord,
  node: string,
  from: number | null,
  shard?: ShardId,
): Promise<Inspection['entries']> {
  const entries = await withLog(record, node, shard, (read) => read(from === null ? [] : [from]));
  return (entries ?? []).map((entry) => ({ ...entry, text: toPrintable(entry.text) }));
}

/** See `Observer.findWrite`. */
export function findWrite(
  record: ClusterRecord,
  node: string,
  { command, fromIndex, shard }: SoughtWrite,
): Promise<EntryPosition | null> {
  const isMatch = entryMatcher(command);
  return withLog(record, node, shard, async (read) => {
    let found: EntryPosition | undefined;
    let next = fromIndex;
    for (let page = 0; page < SEARCHED_PAGES_MAX; page += 1) {
      const entries = await read([next, SEARCHED_PAGE_ENTRIES]);
      found = entries.findLast(({ text }) => isMatch(text)) ?? found;
      const last = entries.at(-1);
      if (last === undefined || (found !== undefined && entries.length < SEARCHED_PAGE_ENTRIES)) break;
      next = last.index + 1;
    }
    return found === undefined ? null : { index: found.index, term: found.term };
  });
}

/** `read` takes the arguments of RAFT LOG, and its texts are bytes. Returns null if the node is no member. */
async function withLog<T>(
  record: ClusterRecord,
  node: string,
  shard: ShardId | undefined,
  work: (read: (range: readonly number[]) => Promise<Inspection['entries']>) => Promise<T>,
): Promise<T | null> {
  const member = record.members.find(({ id }) => id === node);
  if (member === undefined) return null;
  const connection = await connectToNode(member, {
    host: processHost,
    ...credentialsOf(record),
    shard,
    timeoutMs: answerTimeoutMs(record),
  });
  try {
    return await work(async (range) => {
      const reply = await connection.call(['RAFT', 'LOG', ...range.map(String)], answerTimeoutMs(record));
      return Array.isArray(reply) ? reply.flatMap(parseEntry) : [];
    });
  } finally {
    connection.close();
  }
}

function parseEntry(reply: Reply): Inspection['entries'] {
  if (!(reply instanceof MapReply)) return [];
  const fields = new Map(reply.entries);
  const [index, term, kind, command] = ['index', 'term', 'kind', 'command'].map((name) => fields.get(name));
  if (typeof index !== 'number' || typeof term !== 'number') return [];
  const payload = typeof command === 'string' ? command : '';
  const words = kind === 'configuration' ? describeMembers(payload) : payload;
  return [{ index, term, text: words || `(${String(kind)})` }];
}

/** A node sends the configuration as it is stored. Empty if it cannot be read. */
function describeMembers(payload: string): string {
  const configuration = decodeConfiguration(Buffer.from(payload, 'latin1'));
  return configuration === null ? '' : `members: ${describeConfiguration(configuration)}`;
}

function newestLines(home: Home, record: ClusterRecord, node: string): Inspection['lines'] {
  return lastLines(home, record, node)
    .slice(-LINES_MAX)
    .map((line) => ({
      timeMs: line.time ?? 0,
      text: line.message,
      isBad: line.level === 'warn' || line.level === 'error' || line.level === 'fatal',
    }));
}

const KEYS_MAX = 20;

/**
 * The register of `key` first, unless it is empty, then those of some other keys. Rejects if no node answers.
 */
export async function inspectRegisters(
  record: ClusterRecord,
  key: string,
): Promise<readonly RegisterInspection[]> {
  const timeoutMs = answerTimeoutMs(record);
  const options = { host: processHost, ...credentialsOf(record), timeoutMs };
  const connection = await connectToAny(record.members, options);
  try {
    const { acceptors } = await inspectRegister(connection, '', timeoutMs);
    const answered = acceptors.filter(({ hasAnswered }) => hasAnswered).length;
    // Without a majority, only this node's own keys can be listed.
    if (2 * answered <= acceptors.length) await connection.call(['READONLY'], timeoutMs);
    const found = await someKeys(connection, timeoutMs);
    const wanted = key === '' ? found : [toBinary(key), ...found];
    const keys = [...new Set(wanted)].slice(0, KEYS_MAX);
    const inspect = async (one: string): Promise<RegisterInspection> => {
      if (answered === acceptors.length) return inspectRegister(connection, one, timeoutMs);
      // Each request waits for the missing acceptors. On one connection, these waits would add up.
      const own = await connectToNode(connection.address, options);
      return inspectRegister(own, one, timeoutMs).finally(() => own.close());
    };
    return await Promise.all(keys.map(inspect));
  } finally {
    connection.close();
  }
}

/** What one acceptor holds of a register. Rejects if its node does not answer. */
export async function heldByNode(
  record: ClusterRecord,
  member: MemberAddress,
  register: string,
): Promise<readonly HeldFact[]> {
  const timeoutMs = answerTimeoutMs(record);
  const options = { host: processHost, ...credentialsOf(record), timeoutMs };
  const connection = await connectToNode(member, options);
  try {
    await connection.call(['SELECT', String(register.charCodeAt(0))], timeoutMs);
    const timeMs = Date.now();
    const { acceptors } = await inspectRegister(connection, register.slice(1), timeoutMs);
    return acceptors.filter(({ node }) => node === member.id).map((held) => factOf(register, held, timeMs));
  } finally {
    connection.close();
  }
}

/** What the acceptors hold of the key with the highest ballot, among those that `inspectRegisters` finds. */
export async function heldOfNewestKey(record: ClusterRecord): Promise<readonly HeldFact[]> {
  const timeoutMs = answerTimeoutMs(record);
  const options = { host: processHost, ...credentialsOf(record), timeoutMs };
  const connection = await connectToAny(record.members, options);
  try {
    const timeMs = Date.now();
    const inspect = async (key: string): Promise<readonly HeldFact[]> => {
      const { acceptors } = await inspectRegister(connection, key, timeoutMs);
      return acceptors.filter((held) => held.hasAnswered).map((held) => factOf(`\0${key}`, held, timeMs));
    };
    const facts = (await Promise.all((await someKeys(connection, timeoutMs)).map(inspect))).flat();
    const [newest] = facts.toSorted((one, other) =>
      isLaterBallot(one.promised ?? '0', other.promised ?? '0') ? -1 : 1,
    );
    return facts.filter(({ key }) => key === newest?.key).map((fact) => ({ ...fact, isLastUsed: true }));
  } finally {
    connection.close();
  }
}

function factOf(key: string, held: HeldRegister, timeMs: number): HeldFact {
  const { accepted, isChosen, node, promised, value } = held;
  return { type: 'held', key, timeMs, node, promised, accepted, value, isChosen, isLastUsed: false };
}

async function someKeys(connection: NodeConnection, timeoutMs: number): Promise<readonly string[]> {
  const reply = await connection.call(['SCAN', '0', 'COUNT', String(KEYS_MAX)], timeoutMs);
  const [, keys] = Array.isArray(reply) ? reply : [];
  return [...(listOf(text).read(keys) ?? [])].sort();
}

async function inspectRegister(
  connection: NodeConnection,
  key: string,
  timeoutMs: number,
): Promise<RegisterInspection> {
  const reply = await connection.call(['PAXOS', 'REGISTER', key], timeoutMs);
  return { key: toPrintable(key), acceptors: Array.isArray(reply) ? reply.map(parseAcceptor) : [] };
}

function parseAcceptor(reply: Reply): HeldRegister {
  const register = readFields(REGISTER_FIELDS, reply);
  return { ...register, value: register.value === null ? null : toPrintable(shortText(register.value)) };
}
