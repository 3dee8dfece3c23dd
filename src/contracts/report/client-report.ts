/** The applications' connections to one node: the reply to `TRACE CLIENTS`. Texts have one character for each byte. */
import { type Described, listOf, mapOf, number, optionalText, text } from './fields.js';

const CLIENT_FIELDS = {
  id: number,
  address: text,
  name: text,
  /** Its name and version, such as `ioredis 5.11.1`. Null if the client has not named it. */
  library: optionalText,
  database: number,
  /** Empty if it has sent none. While the client is blocked, this is the command that blocks. */
  command: text,
  idleMs: number,
  /** -1 unless it is blocked. */
  blockedMs: number,
  /** The first keys that it waits for, or the name of the lock. */
  keys: listOf(text),
  keyCount: number,
  /** The first of its channels, sharded ones too, and of its patterns. */
  channels: listOf(text),
  patterns: listOf(text),
  subscriptionCount: number,
};

export const CLIENTS_FIELDS = {
  count: number,
  /** If there are too many to list, those that are blocked come first, and then the subscribers. */
  clients: listOf(mapOf(CLIENT_FIELDS)),
};

export type ClientReport = Described<typeof CLIENT_FIELDS>;
export type ClientsReport = Described<typeof CLIENTS_FIELDS>;
