/** The view of keys over a real store. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect } from 'vitest';
import { flatReply } from '../../../../src/base/resp/flat-reply.js';
import { DATABASE_COUNT } from '../../../../src/base/resp/limits.js';
import type { Reply } from '../../../../src/base/resp/reply.js';
import { ClusterKeys } from '../../../../src/cluster/client/cluster-keys.js';
import { ENGINES } from '../../../../src/contracts/report/engines.js';
import { Machine } from '../../../server/store/machine.js';
import { runScript } from '../../../server/store/run-script.js';
import { Desk } from '../hand-fed-source.js';
import { Shown } from './shown.js';

export class Data {
  readonly machine = new Machine();
  readonly asked: (readonly string[])[] = [];
  failure: Error | null = null;
  /** A command waits for this. */
  pace: (command: readonly string[]) => Promise<unknown> = () => nextTurn();

  readonly read = async (database: number, command: readonly string[]): Promise<Reply> => {
    this.asked.push(command);
    await this.pace(command);
    if (this.failure !== null) throw this.failure;
    if (command[0] === 'INFO') return this.keyspace();
    this.machine.database = database;
    return flatReply(
      command[0] === 'EVAL' ? runScript(this.machine, command) : this.machine.call(...command),
    );
  };

  readonly sizes = async (database: number, keys: readonly string[]): Promise<readonly number[]> => {
    await this.pace(['MEMORY']);
    if (this.failure !== null) throw this.failure;
    this.machine.database = database;
    return keys.map((key) => Number(this.machine.call('MEMORY', 'USAGE', key)));
  };

  /** A node answers INFO, not its store. */
  private keyspace(): string {
    return numbers(DATABASE_COUNT)
      .flatMap((database) => {
        this.machine.database = Number(database);
        const count = Number(this.machine.call('DBSIZE'));
        return count === 0 ? [] : `db${database}:keys=${count}\r\n`;
      })
      .join('');
  }

  readonly send = (command: readonly string[]): Promise<Reply> => this.read(0, command);

  run(...lines: readonly string[]): this {
    for (const line of lines) this.machine.run(line);
    return this;
  }

  fill(count: number): this {
    this.machine.call('MSET', ...numbers(count).flatMap((at) => [`key:${at}`, at]));
    return this;
  }
}

export function numbers(count: number): string[] {
  return Array.from({ length: count }, (_, at) => String(at));
}

export async function open(data: Data, options: ConstructorParameters<typeof Desk>[0] = {}, columns = 80) {
  const desk = new Desk({ ...options, readKeys: data.read, readSizes: data.sizes });
  // The real client's operations, with the store in place of a connection.
  desk.actions.keysOf = (database) =>
    Object.assign(Object.create(ClusterKeys.prototype), {
      traits: ENGINES.raft,
      send: (command: readonly string[]) => data.read(database, command),
    });
  desk.press('8');
  const screen = await Shown.open(desk, { columns, rows: 24 });
  const sees = (wanted: RegExp | string): Promise<void> =>
    expect.poll(() => screen.text, { interval: 5, timeout: 20_000 }).toMatch(wanted);
  /** Reads now, where the view would within a second. */
  const refresh = (): void => desk.controller.keys?.refresh();
  return { desk, screen, sees, refresh };
}
