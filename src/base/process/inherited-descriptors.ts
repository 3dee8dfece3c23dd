/** The descriptors that this process has inherited. Only Linux shows them: see proc_pid_fd(5). */
import { closeSync, existsSync, lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { attempt } from '../errors/user-error.js';

const DESCRIPTORS = '/proc/self/fd';
const DETAILS = '/proc/self/fdinfo';
const O_CLOEXEC = 0o2000000;

export const LEAKED_VARIABLE = 'CONCLAVE_LEAKED_DESCRIPTORS';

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
 * What a child gets without being given it: Node.js passes on most inherited descriptors above 16. A process that outlives its command
 * would so keep a lock or a pipe of the user's script open. On macOS, libuv closes them itself.
 */
export function leakedDescriptors(): readonly number[] {
  return (attempt(() => readdirSync(DETAILS)) ?? [])
    .map(Number)
    .filter((one) => one > 2 && survivesExec(one));
}

/** In the child. Its own children must not inherit the list, because the numbers mean other files by then. */
export function closeLeakedDescriptors(): void {
  for (const number of process.env[LEAKED_VARIABLE]?.match(/\d+/g) ?? [])
    attempt(() => closeSync(Number(number)));
  delete process.env[LEAKED_VARIABLE];
}

function survivesExec(descriptor: number): boolean {
  const details = attempt(() => readFileSync(`${DETAILS}/${descriptor}`, 'latin1')) ?? '';
  const flags = /^flags:\s*(\d+)/m.exec(details)?.[1];
  return flags !== undefined && (Number.parseInt(flags, 8) & O_CLOEXEC) === 0;
}
