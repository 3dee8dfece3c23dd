/** The descriptors that this process has inherited. Only Linux shows them: see proc_pid_fd(5). */
import { existsSync, lstatSync, readdirSync, readlinkSync } from 'node:fs';

const DESCRIPTORS = '/proc/self/fd';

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
