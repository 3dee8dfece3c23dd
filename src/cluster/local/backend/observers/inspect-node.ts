/** Details that are queried only while the user looks at them: the log of a node, and its log file. */

import { MapReply, type Reply } from '../../../../base/resp/reply.js';
import { processHost } from '../../../../base/system/process-host.js';
import { toPrintable } from '../../../../base/text/printable.js';
import { hasOwnLog } from '../../../../contracts/report/engines.js';
import { entryMatcher } from '../../../../contracts/report/entry-text.js';
import type { ShardId } from '../../../../contracts/shards/slots.js';
import { describeConfiguration } from '../../../../contracts/trace/describe-event.js';
import { decodeConfiguration } from '../../../../protocols/consensus/configuration.js';
import type { EntryPosition, Inspection, SoughtWrite } from '../../../api/observation.js';
import { answerTimeoutMs } from '../../../api/timeouts.js';
import { connectToNode } from '../../../client/connect-to-node.js';
import { kindOf } from '../../registry/cluster-kind.js';
import type { ClusterRecord } from '../../registry/cluster-record.js';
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
