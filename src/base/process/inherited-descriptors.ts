/** The descriptors that this process has inherited. Only Linux shows them: see proc_pid_fd(5). */
import { existsSync, lstatSync, openSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { attempt } from '../errors/user-error.js';

const DESCRIPTORS = '/proc/self/fd';
const DETAILS = '/proc/self/fdinfo';
const O_CLOEXEC = 0o2000000;

let nullDevice: number | undefined;

/**
 * The `stdio` that passes on all that this process has inherited, as with `3>report.txt`. Node.js would close those beyond the
 * standard streams. Call it before opening files or sockets.
 */
export function inheritedDescriptors(): readonly (number | 'ignore')[] {
  const open = (existsSync(DESCRIPTORS) ? readdirSync(DESCRIPTORS) : []).flatMap((name) => {
    const link = `${DESCRIPTORS}/${name}`;
    // The mode of the link shows the direction. The descriptor of the listing itself is gone by now.
    const mode = lstatSync(link, { throwIfNoEntry: false })?.mode;
    return mode === undefined ? [] : { number: Number(name), target: readlinkSync(link), mode };
  });
  // Node.js first opens its event loops, with pipes to itself, and later devices for its standard streams.
  const loops = open.filter(({ target }) => target.startsWith('anon_inode:')).map(({ number }) => number);
  const isOwn = ({ mode, number, target }: (typeof open)[number]): boolean =>
    target.startsWith('pipe:')
      ? number > Math.min(...loops) && open.some((other) => other.target === target && other.mode !== mode)
      : loops.includes(number) || (number > Math.max(...loops) && /^\/dev\/(null|pts|tty)/.test(target));
  const numbers = [0, 1, 2, ...open.filter((one) => !isOwn(one)).map(({ number }) => number)];
  return Array.from({ length: Math.max(...numbers) + 1 }, (_, at) => (numbers.includes(at) ? at : 'ignore'));
}

/**
 * The `stdio` for a process that outlives its command. It must not keep a lock or a pipe of the user's script open. Node.js passes on
 * most descriptors above 16 even if they are set to `ignore`, so each is replaced by /dev/null. On macOS, libuv closes them itself.
 */
export function withoutInherited<const Streams extends unknown[]>(standard: Streams): Streams {
  const inherited = (attempt(() => readdirSync(DETAILS)) ?? [])
    .map(Number)
    .filter((number) => number >= standard.length && survivesExec(number));
  const stdio = [...standard] as Streams;
  for (const number of inherited) {
    nullDevice ??= openSync('/dev/null', 'r');
    while (stdio.length < number) stdio.push('ignore');
    stdio[number] = nullDevice;
  }
  return stdio;
}

function survivesExec(descriptor: number): boolean {
  const details = attempt(() => readFileSync(`${DETAILS}/${descriptor}`, 'latin1')) ?? '';
  const flags = /^flags:\s*(\d+)/m.exec(details)?.[1];
  return flags !== undefined && (Number.parseInt(flags, 8) & O_CLOEXEC) === 0;
}
