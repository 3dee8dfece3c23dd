/** Notes the polls that found nothing, and adds such sightings to the replies of the store. */

import { type BinaryString, ErrorReply, MapReply, type Reply, type Words } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { ConsumerName, GroupName, Sightings, StreamName } from '../../replica/contract/sightings.js';
import type { ConsumerCall } from '../../store/commands/scripts/interpreter.js';
import { NEVER_ACTIVE } from '../../store/commands/streams/group.js';
import { parseStreamRead } from '../../store/commands/streams/read-arguments.js';

type Fields = Readonly<Record<string, Reply>>;

/** How a reply describes a consumer. */
interface Description {
  /** The fields of one that its stream has not stored. */
  readonly unstored: Fields;
  seenAt(timeMs: number, stored: Fields): Fields;
}

const IN_FULL: Description = {
  unstored: { 'seen-time': 0, 'active-time': NEVER_ACTIVE, 'pel-count': 0, pending: [] },
  seenAt: (timeMs, stored) => ({ 'seen-time': Math.max(timeMs, Number(stored['seen-time'])) }),
};

function briefly(nowMs: number): Description {
  return {
    unstored: { pending: 0, idle: Number.POSITIVE_INFINITY, inactive: NEVER_ACTIVE },
    seenAt: (timeMs, { idle }) => ({ idle: Math.min(Math.max(Math.floor(nowMs) - timeMs, 0), Number(idle)) }),
  };
}

/** The consumer of a poll in each stream that had nothing for it. Empty for any other command. */
export function unservedIn({ database, reply, words }: ConsumerCall): readonly ConsumerName[] {
  if (reply instanceof ErrorReply) return [];
  const [name, key = '', group = '', consumer = ''] = words;
  if (name === 'XCLAIM' || name === 'XAUTOCLAIM') {
    const claimed = name === 'XCLAIM' ? reply : itemsOf(reply)[1];
    return itemsOf(claimed).length === 0 ? [{ database, key, group, consumer }] : [];
  }
  if (name !== 'XREADGROUP') return [];
  const read = parseStreamRead(words);
  const found = reply instanceof MapReply ? reply.entries : [];
  const served = new Set(found.flatMap(([stream, entries]) => (itemsOf(entries).length > 0 ? [stream] : [])));
  return read.keys
    .filter((each) => !served.has(each))
    .map((each) => ({ database, key: each, group: read.group, consumer: read.consumer }));
}

/** The reads that `withSightings` will need for this call. XINFO GROUPS counts consumers, but does not name them. */
export function questionsFor(
  sightings: Sightings,
  { database, reply, words }: ConsumerCall,
): readonly Words[] {
  const [name, subcommand = '', key = ''] = words;
  if (name !== 'XINFO' || upperCase(subcommand) !== 'GROUPS') return [];
  const groups = itemsOf(reply).map((group) => ({ database, key, group: nameOf(group) }));
  return groups.filter((group) => sightings.timesIn(group).size > 0).map(consumersQuestion);
}

/** `timeMs` places the call among the sightings. `read` gives its reply to one of `questionsFor`. */
export function withSightings(
  sightings: Sightings,
  call: ConsumerCall,
  timeMs: number,
  read: (words: Words) => Reply,
): Reply {
  const { database, reply, words } = call;
  if (reply instanceof ErrorReply) return reply;
  for (const name of unservedIn(call)) sightings.see(name, timeMs);
  const [name, subcommand = '', key = '', group = '', consumer = ''] = words;
  const destination = reply === 0 ? null : destinationOf(call);
  if (destination !== null) sightings.copy({ database, key: words[1] ?? '' }, destination, timeMs);
  if (name === 'SWAPDB') sightings.swap(Number(words[1]), Number(words[2]), timeMs);
  if (name !== 'XINFO' && name !== 'XGROUP') return reply;
  const named = { database, key, group };
  const inGroup = (described: Reply): GroupName => ({ database, key, group: nameOf(described) });
  switch (upperCase(subcommand)) {
    case 'CREATE':
    case 'DESTROY':
      sightings.forget(named, null, timeMs);
      return reply;
    case 'DELCONSUMER':
      sightings.forget(named, consumer, timeMs);
      return reply;
    case 'CREATECONSUMER':
      return sightings.timesIn(named).has(consumer) ? 0 : reply;
    case 'CONSUMERS':
      return listConsumers(reply, sightings.timesIn(named), briefly(timeMs));
    case 'GROUPS':
      return itemsOf(reply).map((each) => countConsumers(each, sightings, inGroup(each), read));
    case 'STREAM':
      return changed(reply, ({ groups }) =>
        Array.isArray(groups)
          ? { groups: groups.map((each) => describeGroup(each, sightings, inGroup(each))) }
          : {},
      );
    default:
      return reply;
  }
}

/** Null unless the command puts the value of its first key under another name. */
function destinationOf({ database, words }: ConsumerCall): StreamName | null {
  const [name, key = '', second = '', ...options] = words;
  if (name === 'MOVE') return { database: Number(second), key };
  if (name !== 'COPY' && name !== 'RENAME' && name !== 'RENAMENX') return null;
  const at = options.findLastIndex((option) => upperCase(option) === 'DB');
  return { database: at < 0 ? database : Number(options[at + 1]), key: second };
}

function describeGroup(described: Reply, sightings: Sightings, group: GroupName): Reply {
  return changed(described, ({ consumers }) => ({
    consumers: listConsumers(consumers ?? null, sightings.timesIn(group), IN_FULL),
  }));
}

function countConsumers(
  described: Reply,
  sightings: Sightings,
  group: GroupName,
  read: (words: Words) => Reply,
): Reply {
  const times = sightings.timesIn(group);
  const stored = times.size === 0 ? null : read(consumersQuestion(group));
  if (!Array.isArray(stored)) return described;
  return changed(described, () => ({ consumers: new Set([...stored.map(nameOf), ...times.keys()]).size }));
}

/** In the order of their names. */
function listConsumers(
  stored: Reply,
  times: ReadonlyMap<BinaryString, number>,
  description: Description,
): Reply {
  if (times.size === 0) return stored;
  const consumers = new Map<BinaryString, Reply>(
    itemsOf(stored).map((consumer) => [nameOf(consumer), consumer]),
  );
  for (const [name, timeMs] of times) {
    const consumer: Reply =
      consumers.get(name) ?? new MapReply(Object.entries({ name, ...description.unstored }));
    consumers.set(
      name,
      changed(consumer, (fields) => description.seenAt(timeMs, fields)),
    );
  }
  return [...consumers.keys()].sort().map((name) => consumers.get(name) ?? null);
}

function consumersQuestion({ group, key }: GroupName): Words {
  return ['XINFO', 'CONSUMERS', key, group];
}

function changed(described: Reply, change: (fields: Fields) => Fields): Reply {
  const fields = fieldsOf(described);
  return new MapReply(Object.entries({ ...fields, ...change(fields) }));
}

function fieldsOf(described: Reply): Fields {
  return described instanceof MapReply ? Object.fromEntries(described.entries) : {};
}

function nameOf(described: Reply): BinaryString {
  return String(fieldsOf(described).name);
}

function itemsOf(reply: Reply | undefined): readonly Reply[] {
  return Array.isArray(reply) ? reply : [];
}
