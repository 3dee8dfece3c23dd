/** Runs the real `runRewind` in this process, on a `History` in place of the nodes. A test can act between its requests. */

import { UserError } from '../../../src/base/errors/user-error.js';
import { ErrorReply, type Reply } from '../../../src/base/resp/reply.js';
import { processHost } from '../../../src/base/system/process-host.js';
import type { Backend } from '../../../src/cluster/api/backend.js';
import { ClientError } from '../../../src/cluster/api/client-error.js';
import type { Operation, OperationState } from '../../../src/cluster/api/operation.js';
import { clusterError, refusedBy } from '../../../src/cluster/client/translate-errors.js';
import {
  type RewindRequest,
  type Rewound,
  runRewind,
} from '../../../src/cluster/transfer/in-place/run-rewind.js';
import { RefusedError } from '../../../src/server/past/timeline.js';
import { stageCommand } from '../../../src/server/redis/node-commands/stage.js';
import { encodeCommand } from '../../../src/server/store/codec/command-codec.js';
import { singleCommand } from '../../../src/server/store/command.js';
import { type History, NodeFiles } from './histories.js';

const ADDRESS = { id: 'n1', host: '127.0.0.1', clientPort: 1 };

export class RewoundCluster {
  beforeRequest: (subcommand: string, words: readonly string[]) => unknown = () => {};
  /** Called after a request has taken effect. */
  losesReply: (subcommand: string) => boolean = () => false;
  /** The entry with which the present or the last rewind has changed the keys. */
  commit: { revision: number; timeMs: number } | null = null;
  isHolding = false;
  timeoutMs = 0;
  dataBytesMax = 2 ** 30;
  operations: Operation[] = [];
  syncsInBackground = false;
  /** Stored logs have commits without their mark. */
  marksCommits = true;
  /** The subcommands of STAGE, the names of other commands, and the changes of operations. */
  readonly requests: string[] = [];
  readonly interruption = new AbortController();

  constructor(
    readonly history: History,
    readonly nodes: readonly NodeFiles[] = [new NodeFiles()],
  ) {}

  rewind(request: Partial<RewindRequest> & Pick<RewindRequest, 'point'>): Promise<Rewound> {
    this.commit = null;
    const backend = {
      name: 'default',
      operations: this.operations,
      syncsInBackground: this.syncsInBackground,
      past: () => this.openPast(),
      keys: async () => ({ send: (words: readonly string[]) => this.request(words), close: () => {} }),
      resolve: async () => ['n1'],
      explain: async (error: unknown) => error,
      markOperation: async ({ kind }: Operation, state: OperationState) =>
        this.requests.push(`${kind} ${state}`),
    } as unknown as Backend;
    const commandFor = (revision: number): string => `conclave rewind ${revision}`;
    const options = { host: processHost, signal: this.interruption.signal, timeoutMs: this.timeoutMs };
    return runRewind(backend, { pattern: undefined, confirm: null, commandFor, ...request }, options);
  }

  /** As a node answers STAGE. */
  answer(words: readonly string[]): Reply {
    const { dataBytesMax, history } = this;
    const command = stageCommand(words, { dataBytes: history.store.dataBytes, dataBytesMax });
    if (command instanceof ErrorReply) return command;
    const reply = history.append(
      encodeCommand(this.marksCommits ? command : singleCommand(command.arguments), history.nowMs),
    );
    if (reply === history.revision) this.commit = { revision: reply, timeMs: history.nowMs };
    return reply;
  }

  private async request(words: readonly string[]): Promise<Reply> {
    const [name = '', subcommand = ''] = words;
    this.requests.push(name === 'STAGE' ? subcommand : name);
    if (subcommand === 'HOLD') this.isHolding = words[2] === 'ON';
    if (name !== 'STAGE' || subcommand === 'HOLD') return 0;
    await this.beforeRequest(subcommand, words);
    const reply = this.answer(words);
    if (this.losesReply(subcommand)) throw new ClientError('UNKNOWN_OUTCOME', 'the node is gone', 'check');
    if (reply instanceof ErrorReply) throw clusterError(reply, ADDRESS) ?? refusedBy(reply, name);
    return reply;
  }

  private async openPast(): Promise<unknown> {
    const { history, nodes } = this;
    const service = await history.past(nodes);
    const refresh = async (): Promise<number> => {
      for (const node of nodes) await node.follow(history);
      await service.locate(history.source(nodes));
      return history.revision;
    };
    const refused = (error: unknown): never => {
      throw error instanceof RefusedError ? new UserError('OUT_OF_REACH', error.refusal.kind) : error;
    };
    const methods = [
      'check',
      'compare',
      'otherWrites',
      'pin',
      'unpin',
      'planRewind',
      'nextPart',
      'addSpares',
    ] as const;
    const calls = methods.map((name) => [
      name,
      (...values: unknown[]) => Reflect.apply(service[name], service, values).catch(refused),
    ]);
    await refresh();
    return {
      ...Object.fromEntries(calls),
      refresh,
      revisionAt: (logIndex: number) => logIndex,
      close: () => {},
    };
  }
}
