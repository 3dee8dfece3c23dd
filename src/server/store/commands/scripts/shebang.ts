/** The optional first line of a script, such as `#!lua flags=no-writes,allow-oom`. */
import { type BinaryString, ErrorReply } from '../../../../base/resp/reply.js';
import { splitArguments } from '../../../../base/resp/split-arguments.js';
import { refuse } from '../../refusal.js';

const FLAGS_OPTION = 'flags=';
/** `allow-stale` changes nothing here, and the last two only matter in a cluster with shards. */
const FLAGS = ['no-writes', 'allow-oom', 'allow-stale', 'no-cluster', 'allow-cross-slot-keys'] as const;

export type ScriptFlag = (typeof FLAGS)[number];

/** Null if the script has no such line. Refuses the command if the line is invalid. */
export function flagsOf(text: BinaryString): readonly ScriptFlag[] | null {
  if (!text.startsWith('#!')) return null;
  const end = text.indexOf('\n');
  if (end === -1) fail('Invalid script shebang');
  const [engine, ...options] = splitArguments(text.slice(0, end)) ?? fail('Invalid engine in script shebang');
  if (engine !== '#!lua') fail(`Unexpected engine in script shebang: ${engine}`);
  return options.flatMap((option) => {
    if (!option.startsWith(FLAGS_OPTION)) fail(`Unknown lua shebang option: ${option}`);
    const names = option === FLAGS_OPTION ? [] : option.slice(FLAGS_OPTION.length).split(',');
    return names.map(
      (name) => FLAGS.find((flag) => flag === name) ?? fail(`Unexpected flag in script shebang: ${name}`),
    );
  });
}

function fail(reason: string): never {
  return refuse(new ErrorReply(`ERR ${reason.replace(/[\r\n]/g, ' ')}`));
}
