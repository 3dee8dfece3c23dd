/** XINFO: describes a stream, its groups and their consumers. */

import { type BinaryString, MapReply, type Reply, SimpleString } from '../../../../base/resp/reply.js';
import { FRAME_BYTES } from '../../../../base/resp/reply-size.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { NO_SUCH_KEY } from '../../errors.js';
import { refuse } from '../../refusal.js';
import { integerArgument } from '../arguments.js';
import { subcommandSyntaxError } from '../arity.js';
import { ReplyBudget } from '../elements/reply-budget.js';
import type { Execution } from '../execution.js';
import { batchCount } from './batches.js';
import { rangeReply } from './entry-replies.js';
import { noSuchGroup } from './errors.js';
import {
  type Consumer,
  findGroup,
  forEachGroup,
  type Group,
  groupCount,
  NEVER_ACTIVE,
  PAST_IDS,
} from './group.js';
import { PENDING_BYTES } from './pending.js';
import { lagOf } from './progress.js';
import { readStream, type Stream } from './stream.js';
import { FIRST_ID, formatId } from './stream-id.js';

const COUNT_DEFAULT = 10;
/** The labels and numbers that describe a group or a consumer. */
const DESCRIPTION_BYTES = 32 * FRAME_BYTES;

const HELP: readonly Reply[] = [
  'XINFO <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'CONSUMERS <key> <group>',
  '    List the consumers of a group.',
  'GROUPS <key>',
  '    List the groups of a stream.',
  'STREAM <key> [FULL [COUNT <count>]]',
  '    Describe a stream. FULL adds entries, groups, consumers and pending entries.',
  'HELP',
  '    Prints this help.',
].map((line) => new SimpleString(line));

export function xinfo(
  execution: Execution,
  [, subcommand = '', key = '', ...words]: readonly BinaryString[],
): Reply {
  const subject = upperCase(subcommand);
  if (subject === 'HELP') return HELP;
  const stream = readStream(execution, key) ?? refuse(NO_SUCH_KEY);
  const budget = new ReplyBudget(execution);
  if (subject === 'GROUPS') return listGroups(stream, budget, describeGroup);
  const [first = '', second = '', third] = words;
  if (subject === 'CONSUMERS') {
    const group = findGroup(stream, first) ?? refuse(noSuchGroup(key, first));
    return listConsumers(group, budget, (consumer) => ({
      pending: group.pendingCount(consumer),
      idle: Math.max(execution.nowMs - consumer.seenMs, 0),
      ...(execution.isNewer && {
        inactive: consumer.activeMs === NEVER_ACTIVE ? -1 : Math.max(execution.nowMs - consumer.activeMs, 0),
      }),
    }));
  }
  if (words.length === 0) return describeBriefly(stream, budget);
  const hasCount = words.length === 3 && upperCase(second) === 'COUNT';
  if (upperCase(first) !== 'FULL' || (words.length > 1 && !hasCount))
    return subcommandSyntaxError('XINFO', subcommand);
  const count = hasCount ? integerArgument(third) : COUNT_DEFAULT;
  return describeFully(
    stream,
    budget,
    count < 0 ? COUNT_DEFAULT : count || Number.POSITIVE_INFINITY,
    execution.isNewer,
  );
}

type Description = Readonly<Record<string, Reply>>;

function toMap(description: Description): Reply {
  return new MapReply(Object.entries(description));
}

function describeStream(stream: Stream): Description {
  // There is no radix tree here. Clients expect the fields, so they count the batches of approximate trimming.
  const batches = batchCount(stream.elements) || Math.ceil(stream.length / stream.batchSize);
  return {
    length: stream.length,
    'radix-tree-keys': batches,
    'radix-tree-nodes': batches + 1,
    'last-generated-id': formatId(stream.lastId),
    'max-deleted-entry-id': formatId(stream.maxDeletedId),
    'entries-added': stream.entriesAdded,
    'recorded-first-entry-id': formatId(stream.firstId),
  };
}

function describeBriefly(stream: Stream, budget: ReplyBudget): Reply {
  const entryAt = (position: number): Reply =>
    stream.length === 0 ? null : (rangeReply(budget, stream, position, position + 1)[0] ?? null);
  return toMap({
    ...describeStream(stream),
    groups: groupCount(stream),
    'first-entry': entryAt(0),
    'last-entry': entryAt(stream.length - 1),
  });
}

/** `count` limits each list of entries. */
function describeFully(stream: Stream, budget: ReplyBudget, count: number, isNewer: boolean): Reply {
  const pendingOf = (group: Group, consumer: Consumer | null): Description => {
    const listed: Reply[] = [];
    group.forEachPending(consumer, FIRST_ID, PAST_IDS, (pending) => {
      const id = budget.take(formatId(pending.id), PENDING_BYTES);
      const owner = consumer === null ? [budget.take(group.ownerName(pending))] : [];
      return listed.push([id, ...owner, pending.deliveredMs, pending.deliveries]) < count;
    });
    return { 'pel-count': group.pendingCount(consumer), pending: listed };
  };
  return toMap({
    ...describeStream(stream),
    entries: rangeReply(budget, stream, 0, Math.min(count, stream.length)),
    groups: listGroups(stream, budget, (group) => ({
      ...describeProgress(group),
      ...pendingOf(group, null),
      consumers: listConsumers(group, budget, (consumer) => ({
        'seen-time': consumer.seenMs,
        ...(isNewer && { 'active-time': consumer.activeMs }),
        ...pendingOf(group, consumer),
      })),
    })),
  });
}

function describeGroup(group: Group): Description {
  return { consumers: group.consumerCount, pending: group.pendingCount(null), ...describeProgress(group) };
}

function describeProgress(group: Group): Description {
  return {
    'last-delivered-id': formatId(group.lastId),
    'entries-read': group.entriesRead,
    lag: lagOf(group),
  };
}

function listGroups(stream: Stream, budget: ReplyBudget, describe: (group: Group) => Description): Reply {
  const listed: Reply[] = [];
  forEachGroup(stream, (group) =>
    listed.push(toMap({ name: budget.take(group.name, DESCRIPTION_BYTES), ...describe(group) })),
  );
  return listed;
}

function listConsumers(
  group: Group,
  budget: ReplyBudget,
  describe: (consumer: Consumer) => Description,
): Reply {
  const listed: Reply[] = [];
  group.forEachConsumer((consumer) =>
    listed.push(toMap({ name: budget.take(consumer.name, DESCRIPTION_BYTES), ...describe(consumer) })),
  );
  return listed;
}
