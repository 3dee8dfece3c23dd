/** The names of keys in etcd: the prefix of the cluster, the number of the database, a slash and the key. */

import type { BinaryString } from '../../../base/resp/reply.js';
import { DATABASE_COUNT, INTERNAL_DATABASE } from '../../store/keyspace/keyspace.js';
import { MESSAGES_NAME } from './message-list.js';
import { OVERWRITTEN_NAME } from './overwritten.js';

/** The content of large collections comes after all other names, so that watch streams can leave it out. */
export const CONTENT_NAME = '~parts/';
/** The barriers and receipts of the gateways. Watch streams leave these out too. */
export const RECEIPTS_NAME = '~receipts/';
/** See `writes/field-clocks.ts`. Watch streams leave these out too. */
export const CLOCKS_NAME = '~times/';
/** The entries of the gateways. The id of an entry's lease follows, in hexadecimal. */
export const GATEWAYS_NAME = 'gateways/';
/** See `parts/prefix-mark.ts`. */
export const MARK_NAME = 'parts/enabled';

/** All names from `key` up to but not including `rangeEnd`. */
export interface NameRange {
  readonly key: string;
  readonly rangeEnd: string;
}

export class KeyNames {
  /** One range for each database. Other names under the prefix may belong to someone else. */
  readonly databases: readonly NameRange[];
  /** Everything under the prefix. */
  readonly all: NameRange;
  /** The names whose changes every watch stream reports. */
  readonly watched: NameRange;
  /** The key that carries the messages of publish/subscribe. */
  readonly messages: string;
  /** The beginning of the keys that list overwritten changes. */
  readonly overwritten: string;
  private readonly prefix: string;
  private readonly internalBeginning: string;
  private readonly beginnings: readonly string[];

  /** `prefix` is as people write it, in UTF-8. */
  constructor(prefix: string) {
    const beginning = Buffer.from(prefix).toString('latin1');
    this.beginnings = Array.from({ length: DATABASE_COUNT }, (_, database) => `${beginning}${database}/`);
    this.internalBeginning = `${beginning}internal/`;
    this.databases = this.beginnings.map(namesAfter);
    this.messages = beginning + MESSAGES_NAME;
    this.overwritten = beginning + OVERWRITTEN_NAME;
    this.prefix = beginning;
    // UTF-8 has no byte 255, so the last one can be raised. To etcd, a zero byte at both ends means all names.
    const next = String.fromCharCode(beginning.charCodeAt(beginning.length - 1) + 1);
    this.all =
      beginning === ''
        ? { key: '\0', rangeEnd: '\0' }
        : { key: beginning, rangeEnd: beginning.slice(0, -1) + next };
    this.watched = { ...this.all, rangeEnd: `${beginning}${CONTENT_NAME.slice(0, -1)}.` };
  }

  /**
   * The watched names, in a range that differs for each tag and still ends before the content. etcd's gRPC proxy serves all watchers of
   * one range from one of its own, and keeps adding new ones to it after etcd has cancelled it.
   */
  watchedAlone(tag: string): NameRange {
    return { ...this.watched, rangeEnd: this.watched.rangeEnd + tag };
  }

  nameOf(database: number, key: BinaryString): string {
    return this.beginningOf(database) + key;
  }

  keyIn(database: number, name: string): BinaryString {
    return name.slice(this.beginningOf(database).length);
  }

  /** Null if the name is in no database. */
  placeOf(name: string): { readonly database: number; readonly key: BinaryString } | null {
    const database = this.beginnings.findIndex((beginning) => name.startsWith(beginning));
    return database < 0 ? null : { database, key: this.keyIn(database, name) };
  }

  withoutPrefix(name: string): string {
    return name.slice(this.prefix.length);
  }

  withPrefix(name: string): string {
    return this.prefix + name;
  }

  rangeOf(database: number): NameRange {
    return namesAfter(this.beginningOf(database));
  }

  private beginningOf(database: number): string {
    return database === INTERNAL_DATABASE ? this.internalBeginning : (this.beginnings[database] ?? '');
  }
}

/** All names that start with `beginning`. It ends in a slash, and the next character after that is the zero. */
export function namesAfter(beginning: string): NameRange {
  return { key: beginning, rangeEnd: `${beginning.slice(0, -1)}0` };
}
