/** What follows a tour: the other tours, and a command to go on with. */
import { existsSync } from 'node:fs';
import { delimiter, join, relative } from 'node:path';
import { builtFile } from '../../../base/system/built-file.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { shardingOf } from '../../../cluster/api/sharding.js';
import type { DemoPlan } from './stories/story-of.js';

const TOUR_SHARDS = 12;
const LINE_COLUMNS_MAX = 80;

const TOURS = {
  raft: { flags: '', shows: 'Raft: a new leader takes over' },
  paxos: { flags: '--engine paxos', shows: 'Paxos: two proposers compete for one key' },
  ring: { flags: '--ring', shows: 'The hash ring: which node owns a key' },
  shards: { flags: `--shards ${TOUR_SHARDS}`, shows: 'Shards: the ring places Raft groups' },
} as const;

export type TourName = keyof typeof TOURS;

const NAMES = Object.keys(TOURS) as readonly TourName[];

/** Null for the ring, which needs no cluster. */
export type TourPlan = DemoPlan | null;

/** etcd has the story of Raft. */
export function nameOfTour(plan: TourPlan): TourName {
  if (plan === null) return 'ring';
  if (plan.sharding) return 'shards';
  return plan.engine === 'paxos' ? 'paxos' : 'raft';
}

export function planOfTour(name: TourName, tempo: DemoPlan['tempo']): TourPlan {
  const engine = name === 'paxos' ? 'paxos' : 'raft';
  const sharding = shardingOf({ shards: name === 'shards' ? TOUR_SHARDS : undefined }, { engine });
  return name === 'ring' ? null : { engine, sharding, tempo };
}

/** How the user's shell can start conclave. A fresh clone has no `conclave` on the path, and npm adds its folders only while it runs. */
export function commandName({ INIT_CWD, PATH = '' }: NodeJS.ProcessEnv): string {
  const folders = PATH.split(delimiter).filter((folder) => !folder.endsWith(join('node_modules', '.bin')));
  if (folders.some((folder) => existsSync(join(folder, 'conclave')))) return 'conclave';
  const program = builtFile('..', 'bin', 'run.js');
  const near = relative(INIT_CWD ?? process.cwd(), program);
  return `node ${shellWord(near.startsWith('..') ? program : near)}`;
}

/** `command`: see `commandName`. The last line is the next step. */
export function closingText(seen: readonly TourName[], command: string): string {
  const others = NAMES.filter((name) => !seen.includes(name)).map((name) => TOURS[name]);
  const next = seen.at(-1) === 'ring' ? 'ring show --nodes 5 --virtual-nodes 2' : 'up';
  const linesWith = (program: string): readonly string[] => [
    ...(others.length === 0 ? [] : ['The other tours:']),
    ...others.map(({ flags }) => `  ${program} demo ${flags}`.trimEnd()),
    ...(command === 'conclave' ? [] : ['To put "conclave" on your path, run "npm link" in its folder.']),
    `Your turn: ${program} ${next}`,
  ];
  // A long path would make the lines hard to read, and the remark on the path still leads to them.
  const isShort = linesWith(command).every((line) => line.length <= LINE_COLUMNS_MAX);
  return `${linesWith(isShort ? command : 'conclave').join('\n')}\n`;
}

type Input = NodeJS.ReadableStream & { ref?(): void; unref?(): void };

/** Asks on a terminal. Null if the user wants no other tour, or has seen them all. */
export async function offerTour(
  seen: readonly TourName[],
  { stdin, stdout }: { readonly stdin: Input; readonly stdout: NodeJS.WritableStream },
  signal: AbortSignal,
): Promise<TourName | null> {
  const others = NAMES.filter((name) => !seen.includes(name));
  if (others.length === 0) return null;
  const numberOf = (name: TourName): string => String(NAMES.indexOf(name) + 1);
  stdout.write(
    `\nMore tours:\n${others.map((name) => `  ${numberOf(name)}  ${TOURS[name].shows}\n`).join('')}`,
  );
  for (;;) {
    stdout.write('Type a number and Enter, or only Enter to leave: ');
    const answer = (await readLine(stdin, signal)).trim().toLowerCase();
    const chosen = NAMES.find((name) => answer === numberOf(name) || answer === name);
    if (chosen === undefined && !/^(|q|quit|exit|no?)$/.test(answer)) continue;
    stdout.write('\n');
    return chosen ?? null;
  }
}

/**
 * Takes one line as the terminal has edited it. It is empty after Ctrl-C and Ctrl-D. readline would leave the input paused, and the
 * next tour would get no keys.
 */
function readLine(stdin: Input, signal: AbortSignal): Promise<string> {
  return new Promise((resolve) => {
    const finish = (line: string): void => {
      stdin.off('readable', take).off('end', leave).unref?.();
      signal.removeEventListener('abort', leave);
      resolve(line);
    };
    const leave = (): void => finish('');
    const take = (): void => {
      const line: unknown = stdin.read();
      if (line !== null) finish(String(line));
    };
    stdin.on('readable', take).on('end', leave).ref?.();
    signal.addEventListener('abort', leave);
  });
}
