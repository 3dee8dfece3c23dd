/** Sends the same lines to a node of conclave and to its twin in Redis Cluster, and compares the replies. */
import { expect, onTestFinished } from 'vitest';
import { HOST } from '../../cluster/transfer/redis/redis-servers.js';
import { Connection } from '../redis-comparison/conversation.js';
import { parseLine } from '../redis-comparison/script.js';
import { DIFFERENCES } from './differences.js';
import type { Side, Twins } from './twins.js';

/** One connection to each side. It keeps its state, such as MULTI or READONLY, from one call to the next. */
export class Dialogue {
  private constructor(
    private readonly id: string,
    private readonly ends: readonly (readonly [Side, Connection])[],
  ) {}

  static async open({ conclave, redis }: Twins, id: string, protocol: 2 | 3 = 2): Promise<Dialogue> {
    const ends = [redis, conclave].map(async (side) => {
      const connection = await Connection.open({ host: HOST, port: side.get(id)!.port });
      onTestFinished(() => connection.destroy());
      await connection.ask(parseLine(`HELLO ${protocol}`).bytes);
      return [side, connection] as const;
    });
    return new Dialogue(id, await Promise.all(ends));
  }

  /**
   * Describes each difference that `differences.ts` does not explain. The lines have the format of `redis-comparison/script.ts`, and
   * `<n2>` in one stands for the id of that node.
   */
  async differences(...lines: readonly string[]): Promise<string[]> {
    const found: string[] = [];
    for (const line of lines) {
      const replies = await Promise.all(this.ends.map(([side, connection]) => ask(side, connection, line)));
      const [redis, conclave] = DIFFERENCES.filter((each) => each.line.test(line)).reduce(
        (shown, { without }) => shown.map(without),
        replies,
      );
      if (redis !== conclave)
        found.push(`${this.id}: ${line}\n  Redis:    ${redis}\n  conclave: ${conclave}`);
    }
    return found;
  }
}

/** The reply on one line, without the lengths of strings, and with the names of nodes in place of their ids and ports. */
async function ask(side: Side, connection: Connection, line: string): Promise<string> {
  const { bytes, replies } = parseLine(line.replace(/<(n\d+)>/g, (_, id) => side.get(id)!.hash));
  let text = (await connection.ask(bytes, replies)).replace(/(?<=^|\n)([$=])\d+\r\n/g, '$1');
  expect(text, line).not.toMatch(/<no reply>$/);
  for (const [id, { busPort, hash, port }] of side) {
    text = text
      .replaceAll(hash, `<${id}>`)
      .replaceAll(`${port}@${busPort}`, id)
      .replace(new RegExp(`(?<=(?:127\\.0\\.0\\.1|port)(?:[:=]|\\r\\n[:$]))${port}\\b`, 'g'), id);
  }
  return text.replaceAll('\r\n', ' ').trim();
}
