/** A gateway with small parts in the process of a test, on a real etcd. */
import { onTestFinished } from 'vitest';
import { flatReply } from '../../../../src/base/resp/flat-reply.js';
import { ErrorReply, type Reply } from '../../../../src/base/resp/reply.js';
import { newConfiguration } from '../../../../src/protocols/consensus/configuration.js';
import { EtcdEngine } from '../../../../src/server/etcd/etcd-engine.js';
import type { PartSettings } from '../../../../src/server/etcd/parts/part-layout.js';
import { singleCommand } from '../../../../src/server/store/command.js';
import { commandTable } from '../../../../src/server/store/commands/command-table.js';
import { UNTIMED } from '../../replica/script-cluster.js';
import { plain } from '../../store/machine.js';
import type { Etcd } from '../attached-etcd.js';
import { REAL_TIME } from '../real-time.js';
import { SMALL_PARTS, STORED_PART } from './small-parts.js';

export class RealGateway {
  readonly engine: EtcdEngine;

  constructor({ url }: Etcd, parts: Partial<PartSettings> = {}) {
    const settings = {
      id: 'n1',
      configuration: newConfiguration(['n1']),
      requestTimeoutMs: 20_000,
      access: { endpoints: [url], prefix: 'p/', user: null, password: null, certificates: {} },
      pin: { id: null, save: () => undefined },
      parts: { ...SMALL_PARTS, ...parts },
    };
    this.engine = new EtcdEngine(settings, {
      ...REAL_TIME,
      interpreter: UNTIMED,
    });
    const timer = setInterval(() => this.engine.tick(), 20);
    onTestFinished(() => {
      clearInterval(timer);
      this.engine.close();
    });
  }

  /** Several lines are a transaction. */
  async ask(...lines: (string | string[])[]): Promise<unknown> {
    const commands = lines.map((line) => singleCommand(Array.isArray(line) ? line : line.split(' ')));
    const first = commands[0]!;
    const reply = await new Promise<Reply>((answer) => {
      if (commands.length > 1) this.engine.write({ kind: 'transaction', watched: [], commands }, answer);
      else if (commandTable.get(first.arguments[0]!)?.kind === 'read')
        this.engine.read(first, 'linearizable', answer);
      else this.engine.write(first, answer);
    });
    return plain(reply instanceof ErrorReply ? reply : flatReply(reply));
  }
}

/** The names of all parts, chunks, owners and drafts, as etcd itself lists them. */
export async function storedParts(etcd: Etcd): Promise<string[]> {
  const { kvs = [] } = await etcd.call('kv/range', {
    key: btoa('p/'),
    range_end: btoa('p0'),
    keys_only: true,
  });
  return kvs.map(({ key }) => atob(key)).filter((name) => STORED_PART.test(name));
}
