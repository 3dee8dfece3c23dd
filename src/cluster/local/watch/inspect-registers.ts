/** Reads what the acceptors of a Paxos cluster store for some of its keys, without running consensus. */

import type { Reply } from '../../../base/resp/reply.js';
import { toBinary } from '../../../base/text/binary-text.js';
import { toPrintable } from '../../../base/text/printable.js';
import { listOf, readFields, text } from '../../../contracts/report/fields.js';
import { type HeldRegister, REGISTER_FIELDS } from '../../../contracts/report/paxos-report.js';
import type { RegisterInspection } from '../../api/observation.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import { connectToAny } from '../../client/connect-to-any.js';
import type { NodeConnection } from '../../client/node-connection.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import { clientPassword } from '../registry/password.js';

const KEYS_MAX = 20;

/**
 * The register of `key` first, unless it is empty, then those of some other keys. Rejects if no node answers.
 */
export async function inspectRegisters(
  record: ClusterRecord,
  key: string,
): Promise<readonly RegisterInspection[]> {
  const timeoutMs = answerTimeoutMs(record);
  const options = { password: clientPassword(record), timeoutMs };
  const connection = await connectToAny(record.members, options);
  try {
    const found = await someKeys(connection, timeoutMs);
    const wanted = key === '' ? found : [toBinary(key), ...found];
    const keys = [...new Set(wanted)].slice(0, KEYS_MAX);
    return await Promise.all(keys.map((one) => inspectRegister(connection, one, timeoutMs)));
  } finally {
    connection.close();
  }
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
  return { ...register, value: register.value === null ? null : toPrintable(register.value) };
}
