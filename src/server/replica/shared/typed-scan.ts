/** SCAN with TYPE, for engines whose lists of keys do not have the types: each key of a page is asked for its own. */
import { type BinaryString, ErrorReply, type Reply, SimpleString } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { ReadCommand } from '../../store/command.js';
import { parseScan } from '../../store/commands/scan.js';
import type { Answer } from '../contract/engine.js';

/** An engine may have to fetch their whole values. */
const KEYS_AT_ONCE = 100;

type Read = (command: ReadCommand, answer: Answer) => void;

/** Returns false, and does nothing, unless the command is a valid SCAN with TYPE. */
export function scanByType(command: ReadCommand, read: Read, answer: Answer): boolean {
  const [name, cursor = ''] = command.arguments;
  const options = name === 'SCAN' ? parseScan(command.arguments) : null;
  if (options === null || options instanceof ErrorReply || options.type === null) return false;
  const ask = (...words: BinaryString[]): Promise<Reply> =>
    new Promise((resolve) => read({ ...command, arguments: words }, resolve));
  const { count, pattern, type } = options;
  void ask('SCAN', cursor, 'MATCH', pattern, 'COUNT', String(count)).then(async (page) => {
    if (!Array.isArray(page)) return answer(page);
    const [next, keys] = page as [BinaryString, BinaryString[]];
    const found: BinaryString[] = [];
    for (let start = 0; start < keys.length; start += KEYS_AT_ONCE) {
      const some = keys.slice(start, start + KEYS_AT_ONCE);
      const types = await Promise.all(some.map((key) => ask('TYPE', key)));
      const refusal = types.find((reply) => reply instanceof ErrorReply);
      if (refusal !== undefined) return answer(refusal);
      found.push(...some.filter((_, place) => isType(types[place], type)));
    }
    answer([next, found]);
  });
  return true;
}

function isType(reply: Reply | undefined, type: BinaryString): boolean {
  return reply instanceof SimpleString && reply.text !== 'none' && upperCase(reply.text) === type;
}
