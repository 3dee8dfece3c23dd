/** The names of keys in etcd: the prefix of the cluster, the number of the database, a slash and the key. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { DATABASE_COUNT } from '../../store/keyspace/keyspace.js';

/** All names from `key` up to but not including `rangeEnd`. */
export interface NameRange {
  readonly key: string;
  readonly rangeEnd: string;
}

export class KeyNames {
  /** One range for each database. Other names under the prefix may belong to someone else. */
  readonly databases: readonly NameRange[];
  private readonly beginnings: readonly string[];

  /** `prefix` is as people write it, in UTF-8. */
  constructor(prefix: string) {
    const beginning = Buffer.from(prefix).toString('latin1');
    this.beginnings = Array.from({ length: DATABASE_COUNT }, (_, database) => `${beginning}${database}/`);
    this.databases = this.beginnings.map(namesAfter);
  }

  nameOf(database: number, key: BinaryString): string {
    return this.beginningOf(database) + key;
  }

  keyIn(database: number, name: string): BinaryString {
    return name.slice(this.beginningOf(database).length);
  }

  rangeOf(database: number): NameRange {
    return namesAfter(this.beginningOf(database));
  }

  private beginningOf(database: number): string {
    return this.beginnings[database] ?? '';
  }
}

/** All names that start with `beginning`. It ends in a slash, and the next character after that is the zero. */
function namesAfter(beginning: string): NameRange {
  return { key: beginning, rangeEnd: `${beginning.slice(0, -1)}0` };
}
