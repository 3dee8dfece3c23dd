/** Commands on sets. The items of a set are its members in order. */
import { type BinaryString, type Reply, SetReply } from '../../../../base/resp/reply.js';
import type { CommandWords } from '../../history.js';
import { atLeast, exactly, type NamedModel, reader, updater } from '../command-model.js';
import type { Values } from '../values.js';
import { byBytes } from './items.js';

export function sadd(values: Values, [, key = '', ...added]: CommandWords): Reply {
  const old = values.items(key, 'set');
  const members = [...new Set([...old, ...added])].sort(byBytes);
  values.writeItems(key, 'set', members);
  return members.length - old.length;
}

function remove(values: Values, key: BinaryString, removed: CommandWords): number {
  const old = values.items(key, 'set');
  const members = old.filter((member) => !removed.includes(member));
  values.writeItems(key, 'set', members);
  return old.length - members.length;
}

/** Any member is a right response. */
export function spop(values: Values, key: BinaryString, recorded: Reply | undefined): BinaryString | null {
  const members = values.items(key, 'set');
  if (members.length === 0) return null;
  const member = members.find((each) => each === recorded) ?? members[values.choose(members.length)] ?? '';
  remove(values, key, [member]);
  return member;
}

const counts = { refusal: () => 0 };

export const setModels: readonly NamedModel[] = [
  updater('SADD key member …', atLeast(3), sadd, counts),
  updater(
    'SREM key member …',
    atLeast(3),
    (values, [, key = '', ...rest]) => remove(values, key, rest),
    counts,
  ),
  updater('SPOP key', exactly(2), (values, [, key = ''], recorded) => spop(values, key, recorded), {
    refusal: () => null,
  }),
  reader('SISMEMBER key member', exactly(3), (values, [, key = '', member = '']) =>
    values.items(key, 'set').includes(member) ? 1 : 0,
  ),
  reader('SCARD key', exactly(2), (values, [, key = '']) => values.items(key, 'set').length),
  reader('SMEMBERS key', exactly(2), (values, [, key = '']) => new SetReply(values.items(key, 'set'))),
];
