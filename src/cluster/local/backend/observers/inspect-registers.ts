/** What the acceptors of Paxos hold, which is queried only while the user looks at it. */

import type { Reply } from '../../../../base/resp/reply.js';
import { processHost } from '../../../../base/system/process-host.js';
import { toBinary } from '../../../../base/text/binary-text.js';
import { toPrintable } from '../../../../base/text/printable.js';
import { listOf, readFields, text } from '../../../../contracts/report/fields.js';
import { type HeldRegister, REGISTER_FIELDS } from '../../../../contracts/report/paxos-report.js';
import type { HeldFact } from '../../../../contracts/trace/ballots/ballot-fact.js';
import { isLaterBallot } from '../../../../contracts/trace/ballots/ballot-text.js';
import { shortText } from '../../../../contracts/trace/steps.js';
import type { RegisterInspection } from '../../../api/observation.js';
import { answerTimeoutMs } from '../../../api/timeouts.js';
import { connectToAny } from '../../../client/connect-to-any.js';
import { type ConnectOptions, connectToNode } from '../../../client/connect-to-node.js';
import type { NodeConnection } from '../../../client/node-connection.js';
import type { ClusterRecord, MemberAddress } from '../../registry/cluster-record.js';
import { credentialsOf } from '../../registry/password.js';

const KEYS_MAX = 20;
/** A paused node accepts connections but never answers, and must not hold up what the others can tell. */
const MISSING_NODE_MS_MAX = 500;

/** A node that is asked what the acceptors hold. A partition keeps it from reaching some of them. */
interface Witness {
  readonly connection: NodeConnection;
  readonly reached: readonly string[];
  readonly missed: readonly string[];
}

/**
 * The register of `key` first, unless it is empty, then those of some other keys. Rejects if no node answers.
 */
export async function inspectRegisters(
  record: ClusterRecord,
  key: string,
): Promise<readonly RegisterInspection[]> {
  const registers = await surveyRegisters(record, key === '' ? [] : [toBinary(key)]);
  return registers.map((register) => ({ ...register, key: toPrintable(register.key) }));
}

/** The keys are bytes, and those in `wanted` come first. */
async function surveyRegisters(
  record: ClusterRecord,
  wanted: readonly string[],
): Promise<readonly RegisterInspection[]> {
  const options = optionsFor(record);
  const { timeoutMs } = options;
  const first = await witnessAt(await connectToAny(record.members, options), timeoutMs);
  const others = await witnessesMissedBy(first, record);
  try {
    const witnesses = withoutRedundant([first, ...others]);
    const [best = first] = witnesses;
    // Without a majority, only this node's own keys can be listed.
    if (best.reached.length <= best.missed.length) await best.connection.call(['READONLY'], timeoutMs);
    const keys = [...new Set([...wanted, ...(await someKeys(best.connection, timeoutMs))])];
    const inspect = async (key: string): Promise<RegisterInspection> => {
      const answers = await Promise.all(witnesses.map((witness) => askWitness(witness, key, options)));
      return { key, acceptors: merged(answers) };
    };
    return await Promise.all(keys.slice(0, KEYS_MAX).map(inspect));
  } finally {
    for (const { connection } of [first, ...others]) connection.close();
  }
}

/** Closes the connection if the node does not answer. */
async function witnessAt(connection: NodeConnection, timeoutMs: number): Promise<Witness> {
  try {
    const acceptors = await acceptorsOf(connection, '', timeoutMs);
    return {
      connection,
      reached: acceptors.filter(({ hasAnswered }) => hasAnswered).map(({ node }) => node),
      missed: acceptors.filter(({ hasAnswered }) => !hasAnswered).map(({ node }) => node),
    };
  } catch (error) {
    connection.close();
    throw error;
  }
}

/** A partition does not affect clients, so the nodes on its other side can still be asked. */
async function witnessesMissedBy({ missed }: Witness, record: ClusterRecord): Promise<readonly Witness[]> {
  const options = optionsFor(record);
  const attempts = record.members
    .filter(({ id }) => missed.includes(id))
    .map(async (member) => {
      const connection = await connectToNode(member, { ...options, timeoutMs: MISSING_NODE_MS_MAX });
      return witnessAt(connection, options.timeoutMs);
    });
  const outcomes = await Promise.allSettled(attempts);
  return outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? outcome.value : []));
}

/** The one that reaches most acceptors comes first, and each further one adds an acceptor. */
function withoutRedundant(witnesses: readonly Witness[]): readonly Witness[] {
  return witnesses
    .toSorted((one, other) => other.reached.length - one.reached.length)
    .filter(({ reached }, place, sorted) => {
      const known = sorted.slice(0, place).flatMap((earlier) => earlier.reached);
      return reached.some((node) => !known.includes(node));
    });
}

async function askWitness(
  { connection, missed }: Witness,
  key: string,
  options: ConnectOptions,
): Promise<readonly HeldRegister[]> {
  if (missed.length === 0) return acceptorsOf(connection, key, options.timeoutMs);
  // Each request waits for the missing acceptors. On one connection, these waits would add up.
  const own = await connectToNode(connection.address, options);
  return acceptorsOf(own, key, options.timeoutMs).finally(() => own.close());
}

/** The acceptors of the first answer, each as the first witness that has reached it describes it. */
function merged(answers: readonly (readonly HeldRegister[])[]): readonly HeldRegister[] {
  const [first = []] = answers;
  const heard = answers.flat().filter(({ hasAnswered }) => hasAnswered);
  return first.map((acceptor) => heard.find(({ node }) => node === acceptor.node) ?? acceptor);
}

/** What one acceptor holds of a register. Rejects if its node does not answer. */
export async function heldByNode(
  record: ClusterRecord,
  member: MemberAddress,
  register: string,
): Promise<readonly HeldFact[]> {
  const options = optionsFor(record);
  const { timeoutMs } = options;
  const connection = await connectToNode(member, options);
  try {
    await connection.call(['SELECT', String(register.charCodeAt(0))], timeoutMs);
    const timeMs = Date.now();
    const acceptors = await acceptorsOf(connection, register.slice(1), timeoutMs);
    return acceptors.filter(({ node }) => node === member.id).map((held) => factOf(register, held, timeMs));
  } finally {
    connection.close();
  }
}

/** What the acceptors hold of the key with the highest ballot, among those that `inspectRegisters` finds. */
export async function heldOfNewestKey(record: ClusterRecord): Promise<readonly HeldFact[]> {
  const timeMs = Date.now();
  const facts = (await surveyRegisters(record, [])).flatMap(({ acceptors, key }) =>
    acceptors.filter(({ hasAnswered }) => hasAnswered).map((held) => factOf(`\0${key}`, held, timeMs)),
  );
  const [newest] = facts.toSorted((one, other) =>
    isLaterBallot(one.promised ?? '0', other.promised ?? '0') ? -1 : 1,
  );
  return facts.filter(({ key }) => key === newest?.key).map((fact) => ({ ...fact, isLastUsed: true }));
}

function optionsFor(record: ClusterRecord): ConnectOptions {
  return { host: processHost, ...credentialsOf(record), timeoutMs: answerTimeoutMs(record) };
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

async function acceptorsOf(
  connection: NodeConnection,
  key: string,
  timeoutMs: number,
): Promise<readonly HeldRegister[]> {
  const reply = await connection.call(['PAXOS', 'REGISTER', key], timeoutMs);
  return Array.isArray(reply) ? reply.map(parseAcceptor) : [];
}

function parseAcceptor(reply: Reply): HeldRegister {
  const register = readFields(REGISTER_FIELDS, reply);
  return { ...register, value: register.value === null ? null : toPrintable(shortText(register.value)) };
}
