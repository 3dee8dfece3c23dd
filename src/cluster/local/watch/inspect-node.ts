/** The newest entries of the log of one node, and the last lines of its log file. */

import { MapReply, type Reply } from '../../../base/resp/reply.js';
import { toPrintable } from '../../../base/text/printable.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { Inspection } from '../../api/observation.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import { connectToNode } from '../../client/connect-to-node.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { lastLines } from '../registry/intact-data.js';
import { clientPassword } from '../registry/password.js';

const LINES_MAX = 50;

/** Leaves out what is not available, for example because the node is down. */
export async function inspectNode(
  home: Home,
  record: ClusterRecord,
  node: string,
  shard?: ShardId,
): Promise<Inspection> {
  // Paxos nodes have no shared log.
  const entries = record.engine === 'raft' ? await newestEntries(record, node, shard).catch(() => []) : [];
  return { entries, lines: newestLines(home, record, node) };
}

async function newestEntries(
  record: ClusterRecord,
  node: string,
  shard?: ShardId,
): Promise<Inspection['entries']> {
  const member = record.members.find(({ id }) => id === node);
  if (member === undefined) return [];
  const connection = await connectToNode(member, {
    password: clientPassword(record),
    shard,
    timeoutMs: answerTimeoutMs(record),
  });
  try {
    const reply = await connection.call(['RAFT', 'LOG'], answerTimeoutMs(record));
    return Array.isArray(reply) ? reply.flatMap(parseEntry) : [];
  } finally {
    connection.close();
  }
}

function parseEntry(reply: Reply): Inspection['entries'] {
  if (!(reply instanceof MapReply)) return [];
  const fields = new Map(reply.entries);
  const [index, term, kind, command] = ['index', 'term', 'kind', 'command'].map((name) => fields.get(name));
  if (typeof index !== 'number' || typeof term !== 'number') return [];
  const text = typeof command === 'string' && command !== '' ? toPrintable(command) : `(${String(kind)})`;
  return [{ index, term, text }];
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
