/** XGROUP: creates, moves and deletes consumer groups and their consumers. */

import { type BinaryString, ErrorReply, OK, type Reply, SimpleString } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { NOT_AN_INTEGER } from '../../errors.js';
import type { LongTask } from '../../long-task.js';
import { refuse } from '../../refusal.js';
import { subcommandSyntaxError } from '../arity.js';
import type { Execution } from '../execution.js';
import { type Integer, parseInteger } from '../integers.js';
import { noSuchGroup } from './errors.js';
import { type EditedGroup, findGroup, Group } from './group.js';
import { type EditedStream, editStream, newStream } from './stream.js';
import { boundArgument, idArgument } from './stream-id.js';

const BAD_ENTRIES_READ = new ErrorReply('ERR value for ENTRIESREAD must be positive or -1');
const NO_STREAM = new ErrorReply(
  'ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.',
);
const GROUP_EXISTS = new ErrorReply('BUSYGROUP Consumer Group name already exists');
const CREATE_ARGUMENTS_MAX = 8;
const SETID_ARGUMENTS_MAX = 7;

const HELP: readonly Reply[] = [
  'XGROUP <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'CREATE <key> <group> <id|$> [MKSTREAM] [ENTRIESREAD <count>]',
  '    Create a group that reads the entries after <id>. MKSTREAM also creates a missing stream.',
  'CREATECONSUMER <key> <group> <consumer>',
  '    Add a consumer to a group.',
  'DELCONSUMER <key> <group> <consumer>',
  '    Delete a consumer and forget its pending entries.',
  'DESTROY <key> <group>',
  '    Delete a group with its consumers.',
  'SETID <key> <group> <id|$> [ENTRIESREAD <count>]',
  '    Let a group continue after <id>.',
  'HELP',
  '    Prints this help.',
].map((line) => new SimpleString(line));

export function* xgroup(execution: Execution, commandArguments: readonly BinaryString[]): LongTask<Reply> {
  const [, subcommand = '', key = '', name = '', operand = ''] = commandArguments;
  const action = upperCase(subcommand);
  if (action === 'HELP') return HELP;
  const { entriesRead, mayCreate } = parseOptions(action, commandArguments);
  const stream = editStream(execution, key) ?? (mayCreate ? newStream() : refuse(NO_STREAM));
  const group = findGroup(stream, name);
  if (action === 'CREATE') {
    if (commandArguments.length > CREATE_ARGUMENTS_MAX) return subcommandSyntaxError('XGROUP', subcommand);
    const lastId = operand === '$' ? stream.lastId : idArgument(operand);
    if (group !== null) return GROUP_EXISTS;
    new Group<EditedStream>(stream, name, stream.takeNumber(), lastId, entriesRead).store();
  } else if (group === null) return action === 'DESTROY' ? 0 : noSuchGroup(key, name);
  else if (action === 'CREATECONSUMER') return createConsumer(execution, key, group, operand);
  else if (action === 'DELCONSUMER') return yield* deleteConsumer(execution, key, group, operand);
  else if (action === 'DESTROY') group.destroy();
  else {
    if (commandArguments.length > SETID_ARGUMENTS_MAX) return subcommandSyntaxError('XGROUP', subcommand);
    group.lastId = operand === '$' ? stream.lastId : boundArgument(operand);
    group.entriesRead = entriesRead;
    group.store();
  }
  stream.save(execution, key);
  return action === 'DESTROY' ? 1 : OK;
}

function createConsumer(
  execution: Execution,
  key: BinaryString,
  group: EditedGroup,
  name: BinaryString,
): Reply {
  if (group.consumer(name) !== null) return 0;
  group.meet(name, execution);
  group.stream.save(execution, key);
  return 1;
}

function* deleteConsumer(
  execution: Execution,
  key: BinaryString,
  group: EditedGroup,
  name: BinaryString,
): LongTask<Reply> {
  const consumer = group.consumer(name);
  if (consumer === null) return 0;
  const pendingCount = yield* group.deleteConsumer(consumer);
  group.stream.save(execution, key);
  return pendingCount;
}

function parseOptions(
  action: string,
  [, subcommand = '', , , , ...words]: readonly BinaryString[],
): { entriesRead: Integer | null; mayCreate: boolean } {
  let entriesRead: Integer = -1;
  let mayCreate = false;
  for (let at = 0; at < words.length; at += 1) {
    const option = upperCase(words[at] ?? '');
    if (option === 'MKSTREAM' && action === 'CREATE') mayCreate = true;
    else if (option === 'ENTRIESREAD' && at + 1 < words.length) {
      entriesRead = parseInteger(words[++at] ?? '') ?? refuse(NOT_AN_INTEGER);
      if (entriesRead < -1) refuse(BAD_ENTRIES_READ);
    } else refuse(subcommandSyntaxError('XGROUP', subcommand));
  }
  return { entriesRead: entriesRead < 0 ? null : entriesRead, mayCreate };
}
