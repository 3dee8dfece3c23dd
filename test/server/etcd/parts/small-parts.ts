/** Gateways in the process of a test, with parts so small that a collection of a few elements has several. */
import { onTestFinished } from 'vitest';
import { flatReply } from '../../../../src/base/resp/flat-reply.js';
import { ErrorReply, type Reply } from '../../../../src/base/resp/reply.js';
import { FORMATS } from '../../../../src/contracts/versions/formats.js';
import { newConfiguration } from '../../../../src/protocols/consensus/configuration.js';
import type { EtcdClient } from '../../../../src/server/etcd/client/etcd-client.js';
import { EtcdEngine } from '../../../../src/server/etcd/etcd-engine.js';
import type { PartSettings } from '../../../../src/server/etcd/parts/part-layout.js';
import { singleCommand } from '../../../../src/server/store/command.js';
import { commandTable } from '../../../../src/server/store/commands/command-table.js';
import { UNTIMED } from '../../replica/script-cluster.js';
import { plain } from '../../store/machine.js';
import type { Etcd } from '../attached-etcd.js';
import { REAL_TIME } from '../real-time.js';

const HOUR_MS = 3_600_000;
const SMALL = {
  wholeBytesMax: 12,
  tailBytesMax: 16,
  inlineBytesMax: 100,
  chunkBytes: 150,
  slackBytes: 200,
  sweepMs: HOUR_MS,
};
const KILLED = new ErrorReply('UNKNOWNOUTCOME the gateway was killed');

/** Gets each call as text. `send(true)` loses its answer. */
type Interception = (request: string, send: (isAnswerLost?: boolean) => void) => void;

export class SmallGateway {
  readonly engine: EtcdEngine;
  intercept: Interception = (_, send) => send();
  isKilled = false;
  /** Added to its monotonic clock. */
  aheadMs = 0;
  private readonly pending = new Set<(reply: Reply) => void>();
  private readonly timer: NodeJS.Timeout;

  constructor({ url }: Etcd, parts: Partial<PartSettings> = {}) {
    const settings = {
      id: 'n1',
      configuration: newConfiguration(['n1']),
      requestTimeoutMs: 20_000,
      access: { endpoints: [url], prefix: 'p/', user: null, password: null, certificates: {} },
      pin: { id: null, save: () => undefined },
      parts: { ...SMALL, ...parts },
    };
    const clusterVersion = () => FORMATS.clusterVersion.version;
    this.engine = new EtcdEngine(settings, {
      ...REAL_TIME,
      nowMs: () => performance.now() + this.aheadMs,
      interpreter: UNTIMED,
      clusterVersion,
    });
    const { client } = this.engine as unknown as { client: EtcdClient };
    const call = client.call.bind(client);
    client.call = (method, request, options, done, failed) => {
      const lost = () => failed({ type: 'unknown', text: 'the answer was lost' });
      const text = JSON.stringify(request, (_, value) => (typeof value === 'bigint' ? String(value) : value));
      if (!this.isKilled)
        this.intercept(text, (isLost) => call(method, request, options, isLost ? lost : done, failed));
    };
    this.timer = setInterval(() => this.engine.tick(), 20);
    onTestFinished(() => this.kill());
  }

  /** Several lines are a transaction. */
  async ask(...lines: (string | string[])[]): Promise<unknown> {
    const commands = lines.map((line) => singleCommand(Array.isArray(line) ? line : line.split(' ')));
    const first = commands[0]!;
    const reply = await new Promise<Reply>((answer) => {
      this.pending.add(answer);
      if (this.isKilled) answer(KILLED);
      else if (commands.length > 1) this.engine.write({ kind: 'transaction', watched: [], commands }, answer);
      else if (commandTable.get(first.arguments[0]!)?.kind === 'read')
        this.engine.read(first, 'linearizable', answer);
      else this.engine.write(first, answer);
    });
    return plain(reply instanceof ErrorReply ? reply : flatReply(reply));
  }

  /** Resolves when the next such call is ready to leave, with the function that lets it. */
  hold(pattern: RegExp): Promise<() => void> {
    return new Promise((held) => {
      this.intercept = (request, send) => {
        if (!pattern.test(request)) return send();
        this.intercept = (_, pass) => pass();
        held(send);
      };
    });
  }

  /** Resolves when the next such call leaves. */
  async next(pattern: RegExp): Promise<void> {
    (await this.hold(pattern))();
  }

  kill(): void {
    if (this.isKilled) return;
    this.isKilled = true;
    clearInterval(this.timer);
    this.engine.close();
    for (const answer of this.pending) answer(KILLED);
  }
}

/** The names of all parts, chunks, owners and drafts, as etcd itself lists them. */
export async function storedParts(etcd: Etcd): Promise<string[]> {
  const { kvs = [] } = await etcd.call('kv/range', {
    key: btoa('p/'),
    range_end: btoa('p0'),
    keys_only: true,
  });
  return kvs.map(({ key }) => atob(key)).filter((name) => /^p\/(~parts|parts\/\w+)\//.test(name));
}

export const items = (count: number, word = 'item'): string[] =>
  Array.from({ length: count }, (_, at) => `${word}${at}`);
