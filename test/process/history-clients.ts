/** Clients of different nodes that use the same few keys, and the history of what they sent and got back. */

import { expect, onTestFinished } from 'vitest';
import { Random } from '../../src/base/random/random.js';
import { ErrorReply, type Reply } from '../../src/base/resp/reply.js';
import { ClientError } from '../../src/cluster/api/client-error.js';
import { connectToNode } from '../../src/cluster/client/connect-to-node.js';
import type { NodeConnection } from '../../src/cluster/client/node-connection.js';
import { ENGINES, type EngineName } from '../../src/contracts/report/engines.js';
import { checkHistory } from '../../src/verify/check/check-history.js';
import type { HistoryCommand, Operation } from '../../src/verify/check/history.js';
import { type DrawnCommand, KeyGroup } from '../../src/verify/workload/key-group.js';
import type { ObservedCluster } from './load.js';

const GROUPS = 3;
const CLIENTS_PER_GROUP = 3;
const KEYS = 3;
/** Longer than a node needs to report that an outcome is unknown. */
const ANSWER_MS_MAX = 8000;
const CHECK_MS_MAX = 120_000;
const CONNECTION_PAUSE_MS = 20;
/** These answer the command itself. All other errors promise that nothing was done, but for the unknown outcome. */
const ANSWERS: ReadonlySet<string | null> = new Set(['ERR', null]);

export class HistoryClients {
  private readonly operations: Operation[] = [];
  private readonly runs: readonly Promise<void>[];
  private isStopping = false;

  constructor(
    private readonly cluster: ObservedCluster,
    engine: EngineName,
    seed: number,
  ) {
    this.runs = Array.from({ length: GROUPS }, (_, place) => {
      const random = new Random(seed, `group ${place}`);
      const group = new KeyGroup({ prefix: `g${place}`, keys: KEYS, traits: ENGINES[engine], random });
      return Array.from({ length: CLIENTS_PER_GROUP }, (__, number) =>
        this.run(`c${place}.${number}`, number, group),
      );
    }).flat();
    onTestFinished(() => this.stop());
  }

  /** Waits until `more` additional operations have taken effect. */
  async progress(more: number): Promise<void> {
    const goal = this.completed + more;
    await expect.poll(() => this.completed, { timeout: 60_000 }).toBeGreaterThan(goal);
  }

  /** Stops the clients, and expects their history to be linearizable. */
  async verify(): Promise<void> {
    await this.stop();
    const startedMs = performance.now();
    const elapsedMs = (): number => performance.now() - startedMs;
    const result = checkHistory(this.operations, { timeMs: CHECK_MS_MAX, elapsedMs });
    console.log(`${this.operations.length} operations, ${result.tally.unknownOutcomes} of unknown outcome`);
    expect(result).toMatchObject({ verdict: 'Ok' });
  }

  /** The longest time in which no operation took effect. */
  get longestGapMs(): number {
    const times = this.operations.flatMap(({ completed }) => completed ?? []);
    return times.reduce((longest, time, at) => Math.max(longest, time - (times[at - 1] ?? time)), 0);
  }

  private get completed(): number {
    return this.operations.filter(({ completed }) => completed !== null).length;
  }

  private async stop(): Promise<void> {
    this.isStopping = true;
    await Promise.all(this.runs);
  }

  private async run(client: string, start: number, group: KeyGroup): Promise<void> {
    let connection: NodeConnection | null = null;
    for (let next = start; !this.isStopping; ) {
      connection ??= await this.connect(next).catch(() => null);
      const isUsable: boolean = connection !== null && (await this.perform(client, connection, group));
      if (isUsable) continue;
      connection?.close();
      connection = null;
      next += 1;
      await new Promise((resolve) => setTimeout(resolve, CONNECTION_PAUSE_MS));
    }
    connection?.close();
  }

  private async connect(next: number): Promise<NodeConnection> {
    const { members } = this.cluster;
    return await connectToNode(members[next % members.length]!, { password: null, timeoutMs: ANSWER_MS_MAX });
  }

  /** Returns whether the client stays with its node. */
  private async perform(client: string, connection: NodeConnection, group: KeyGroup): Promise<boolean> {
    const drawn = group.next(false);
    const { command } = drawn;
    const invoked = performance.now();
    const { outcome, response } = await answerTo(connection, command);
    const completed = performance.now();
    if (outcome === 'unknown') this.giveUp(client, invoked, drawn, group);
    else if (outcome === 'done') this.operations.push({ client, command, invoked, completed, response });
    return outcome === 'done';
  }

  private giveUp(client: string, invoked: number, drawn: DrawnCommand, group: KeyGroup): void {
    this.operations.push({ client, command: drawn.command, invoked, completed: null, response: null });
    group.giveUp(drawn);
  }
}

interface Answer {
  readonly outcome: 'done' | 'unknown' | 'refused';
  readonly response: Reply;
}

async function answerTo(connection: NodeConnection, command: HistoryCommand): Promise<Answer> {
  try {
    const reply =
      command.kind === 'single'
        ? await connection.call(command.words, ANSWER_MS_MAX)
        : await transactionReply(connection, command.commands);
    if (!(reply instanceof ErrorReply) || ANSWERS.has(reply.code))
      return { outcome: 'done', response: reply };
    return { outcome: reply.code === 'UNKNOWNOUTCOME' ? 'unknown' : 'refused', response: reply };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    return { outcome: error.code === 'UNKNOWN_OUTCOME' ? 'unknown' : 'refused', response: null };
  }
}

async function transactionReply(
  connection: NodeConnection,
  commands: readonly (readonly string[])[],
): Promise<Reply> {
  for (const words of [['MULTI'], ...commands]) await connection.call(words, ANSWER_MS_MAX);
  return connection.call(['EXEC'], ANSWER_MS_MAX);
}
