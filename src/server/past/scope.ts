/** The keys that a question is about. */
import { compileNameGlob, type Glob } from '../../base/resp/glob.js';
import { DATABASE_COUNT } from '../../base/resp/limits.js';
import type { BinaryString } from '../../base/resp/reply.js';
import type { KeyScope } from '../../contracts/past/past.js';
import type { Machine } from './machine.js';

export class Scope {
  /** Never the internal one, which has the locks. */
  readonly databases: readonly number[];
  /** Undefined for all. */
  readonly database: number | undefined;
  readonly pattern: BinaryString;
  readonly matches: Glob;

  constructor(private readonly scope: KeyScope) {
    const { database, key, pattern = '*' } = scope;
    this.database = database;
    this.pattern = pattern;
    this.databases =
      database === undefined ? Array.from({ length: DATABASE_COUNT }, (_, at) => at) : [database];
    this.matches = key === undefined ? compileNameGlob(pattern) : (name) => name === key;
  }

  has(database: number, key: BinaryString): boolean {
    return this.hasDatabase(database) && this.matches(key);
  }

  hasDatabase(database: number): boolean {
    return database < DATABASE_COUNT && database === (this.database ?? database);
  }

  /** The keys with a matching name that a database has at `nowMs`. */
  *keysIn(machine: Machine, database: number, nowMs: number): Iterable<BinaryString> {
    const { key } = this.scope;
    if (key === undefined) {
      for (const name of machine.keysIn(database, nowMs)) if (this.matches(name)) yield name;
    } else if (machine.keyspace.database(database).recordAt(key, nowMs) !== null) yield key;
  }
}
