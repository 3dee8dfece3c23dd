/** Translates a line in the words of another tool, or a Redis command, into conclave commands that are ready to paste. */
import { UserError } from '../../base/errors/user-error.js';
import { describedCommand } from '../../base/resp/catalog/catalog.js';
import { calledIn, specify } from '../../base/resp/catalog/specification.js';
import { shellWord } from '../../base/text/shell-word.js';
import { FAMILIAR_WORDS } from './familiar-words.js';
import { splitGlobalFlags } from './flags/global-flags.js';
import { clusterSettingHint } from './flags/setting-hint.js';
import { withoutSurplus } from './surplus-words.js';

type Words = readonly string[];

const REST = '...';
const FLAGS = 'FLAGS';
const NODE = /^(?:n\d+(?:,n\d+)*|zone:\S+|proxy|leader|followers?|random|all|minority|majority)$/;
const PLACEHOLDERS: ReadonlyMap<string, (word: string) => boolean> = new Map([
  ['NODE', (word: string) => NODE.test(word)],
  ['NAME', (word: string) => /^[a-z][\w-]*$/i.test(word) && !NODE.test(word) && word !== 'cluster'],
  ['COUNT', (word: string) => /^\d+$/.test(word)],
  ['KEY', (word: string) => !word.startsWith('-')],
  ['VALUE', (word: string) => !word.startsWith('-')],
]);
/** The flags of etcdctl that call for another command here. */
const ETCD_FLAGS = [
  '--prefix',
  '--from-key',
  '--keys-only',
  '--count-only',
  '--print-value-only',
  '--rev',
  '--lease',
];
const TAKES_VALUE =
  /^(?:-w|--(?:write-out|endpoints|user|password|cacert|cert|key|limit|order|sort-by|consistency|rev|lease|at))$/;
/** Where Redis expects a number. It tells `move key 1` from `move here there`. */
const NUMBER_POSITIONS: Readonly<Record<string, number>> = { SCAN: 1, WAIT: 1, MOVE: 2 };

/** The commands from the table that `line` stands for; empty if it has none. They keep the global flags of the line. */
export function familiarCommands(line: Words): readonly Words[] {
  // In etcdctl, --cluster has no value and means all members.
  const { flags, others } = splitGlobalFlags(
    line.filter(
      (word, at) => word !== '--cluster' || line[0] !== 'endpoint' || !(line[at + 1] ?? '-').startsWith('-'),
    ),
  );
  for (const [typed, ...commands] of FAMILIAR_WORDS) {
    for (const spelling of typed.split(', ')) {
      const given = match(spelling.split(' '), others);
      if (given === null) continue;
      return commands.map((command) =>
        withFlags(
          command.split(' ').flatMap((word) => given.get(word) ?? [word]),
          flags,
        ),
      );
    }
  }
  return [];
}

/** Whether `line` has the form of a Redis command. */
export function fitsRedis(line: Words): boolean {
  const name = line[0]?.toUpperCase() ?? '';
  // The catalogue lacks it, but the answer that it is not supported helps more than one about backups.
  if (name === 'RESTORE') return line.length >= 4 && /^\d+$/.test(line[2] ?? '');
  const command = describedCommand(name);
  // A mistyped `fault` must not start a fault that only one node knows of.
  if (command === undefined || name === 'FAULT') return false;
  const whole = specify(command);
  const called = calledIn(whole, line);
  if (command.subcommands !== undefined && called === whole) return false;
  const position = NUMBER_POSITIONS[name];
  if (position !== undefined && !/^\d+$/.test(line[position] ?? '')) return false;
  return called.arity < 0 ? line.length >= -called.arity : line.length === called.arity;
}

/** The `exec` that sends `line`; empty unless it is a Redis command. */
export function redisCommands(line: Words): readonly Words[] {
  const { flags, others } = splitGlobalFlags(line);
  const [name = '', ...rest] = others;
  if (describedCommand(name) === undefined) return [];
  const end = rest.indexOf('--');
  const values = rest.filter((_, at) => at !== end);
  const dashes = values.some((word) => word.startsWith('-')) ? ['--'] : [];
  // HELLO may carry a password, which no message repeats.
  const shown = name.toUpperCase() === 'HELLO' ? values.slice(0, 1) : values;
  return [withFlags(['exec', ...dashes, name.toUpperCase(), ...shown], flags)];
}

/** Says what to type if the command `id` has rejected an argument or flag that other tools accept, as in `down NAME`. */
export function withFamiliarHint(error: Error, id: string, argv: Words): Error {
  if (!(error instanceof UserError)) return error;
  const hinted = (hint: string): Error => new UserError(error.code, error.message, hint, error.kind);
  const surplus = /^Unexpected arguments?: (.*)\.$/s.exec(error.message)?.[1];
  const line = [...id.split(':'), ...argv];
  const { flags, others } = splitGlobalFlags(argv);
  const isNoSetting = error.code === 'UNKNOWN_SETTING' && error.message.startsWith('There is no');
  const settingHint = isNoSetting ? clusterSettingHint(others[0], others[1]) : null;
  if (settingHint !== null) return hinted(settingHint);
  const corrected = surplus === undefined ? null : withoutSurplus(id, others, surplus);
  if (corrected !== null) return hinted(runHint([withFlags(corrected, flags)]));
  if (fitsRedis(splitGlobalFlags(line).others)) {
    // The value is left out, since it may be a password.
    if (error.code === 'UNKNOWN_SETTING')
      return hinted(
        `${error.hint}\nFor a setting of Redis, use: conclave exec ${line.slice(0, 2).join(' ').toUpperCase()}`,
      );
    const commands = surplus === undefined ? [] : redisCommands(line);
    if (commands.length > 0) return hinted(runHint(commands));
  }
  const isOfEtcd =
    error.message === '--prefix needs a value.' ||
    (error.code === 'UNKNOWN_FLAG' && ETCD_FLAGS.some((flag) => error.message.includes(flag)));
  // The rows of topics are about their unknown commands.
  if (id.includes(':') || (surplus === undefined && error.code !== 'UNKNOWN_FLAG' && !isOfEtcd)) return error;
  // The argument may follow the flags.
  const at = argv.lastIndexOf(surplus ?? '');
  const orders = [
    isOfEtcd ? inEtcdOrder(argv) : argv,
    ...(surplus === undefined || at < 0 ? [] : [[surplus, ...argv.toSpliced(at, 1)]]),
  ];
  const commands = orders.map((words) => familiarCommands([id, ...words])).find(({ length }) => length > 0);
  return commands === undefined ? error : hinted(runHint(commands));
}

/** etcdctl takes its flags anywhere. The table has the arguments first, and then those of `ETCD_FLAGS`. */
function inEtcdOrder(argv: Words): Words {
  const { flags, others } = splitGlobalFlags(argv);
  const revision = /(?:^| )--rev[= ](\d+)(?: |$)/.exec(others.join(' '))?.slice(1) ?? [];
  return [
    ...others.filter((word, at) => !word.startsWith('-') && !TAKES_VALUE.test(others[at - 1] ?? '')),
    ...ETCD_FLAGS.filter((flag) => others.some((word) => word.split('=')[0] === flag)).flatMap((flag) =>
      flag === '--rev' ? [flag, ...revision] : flag,
    ),
    ...flags.flat(),
  ];
}

/** One line for each command, quoted for a shell. */
export function runHint(commands: readonly Words[]): string {
  return commands
    .map((words, at) => `${at === 0 ? 'Run:' : 'Or: '} conclave ${words.map(shellWord).join(' ')}`)
    .join('\n');
}

/** The user's words by placeholder; null if they do not fit. Flags may follow, which only a command with FLAGS keeps. */
function match(pattern: Words, words: Words): ReadonlyMap<string, Words> | null {
  const given = new Map<string, Words>();
  for (const [at, part] of pattern.entries()) {
    if (part === REST) return given.set(REST, words.slice(at));
    const word = words[at];
    if (word === undefined) return null;
    const fits = PLACEHOLDERS.get(part);
    if (!(fits?.(word) ?? part.split('|').includes(word.toLowerCase()))) return null;
    if (fits !== undefined) given.set(part, [word]);
  }
  const rest = words.slice(pattern.length);
  const firstLong = rest.findIndex((word) => word.startsWith('--'));
  given.set(FLAGS, firstLong < 0 ? [] : rest.slice(firstLong));
  // The value of a dropped flag may name another cluster than the one that the command would stop.
  const hasValue = rest.some((word) => !word.startsWith('-') || word.includes('='));
  const isStopping = /^(?:stop|shutdown|halt|destroy|wipe|teardown|delete|rm|remove|down|cluster)$/i.test(
    words[0] ?? '',
  );
  return rest.length === 0 || (rest[0]?.startsWith('-') && !(hasValue && isStopping)) ? given : null;
}

function withFlags(command: Words, flags: readonly Words[]): Words {
  const namesCluster = command.includes('--cluster');
  const kept = flags.filter(([flag = '']) => !(namesCluster && /^-(?:c|-cluster)/.test(flag))).flat();
  const end = command.indexOf('--');
  return command.toSpliced(end < 0 ? command.length : end, 0, ...kept);
}
