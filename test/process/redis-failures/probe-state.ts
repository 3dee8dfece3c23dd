/** A client that notes what commands, scripts and transactions get from a server in a bad state. It knows nothing of the server. */
import { open, shaOf } from './probe-failover.js';

type Words = string | string[];

const WRITES = "return redis.call('incr', KEYS[1])";
const SCRIPTS = [
  WRITES,
  "return redis.pcall('set', KEYS[1], 1).err",
  "return redis.call('get', KEYS[1])",
  "return redis.call('set', KEYS[1])",
  `redis.call('del', KEYS[1]) ${WRITES}`,
  `#!lua\n${WRITES}`,
  `#!lua flags=allow-oom\n${WRITES}`,
  '#!lua flags=no-writes,allow-stale\nreturn 1',
  "#!lua flags=no-writes,allow-stale\nreturn redis.call('get', KEYS[1])",
];

/** The key in a comment makes the script new to the cache. */
const evaluate = (text: string, key: string): string[] => ['EVAL', `${text} -- ${key}`, '1', key];

const REQUESTS: readonly ((key: string) => Words[])[] = [
  (key) => [`GET ${key}`],
  (key) => [`DEL ${key}`],
  (key) => [`GET ${key}`, `INCR ${key}`],
  (key) => [`EVALSHA ${shaOf(WRITES)} 1 ${key}`],
  (key) => [`EVALSHA ${'1'.repeat(40)} 1 ${key}`],
  (key) => [`DEL ${key}`, evaluate(WRITES, key), `GET ${key}`],
  ...SCRIPTS.map((text) => (key: string) => [evaluate(text, key)]),
];

/** What is sent before the state begins, and while it lasts. */
const TIMINGS: readonly ((requests: Words[]) => readonly [Words[], Words[]])[] = [
  (requests) => [[], requests],
  (requests) => [['MULTI', ...requests], ['EXEC']],
  (requests) => [[], ['MULTI', ...requests, 'EXEC']],
  (requests) => [
    ['MULTI', ...requests],
    [...requests, 'EXEC'],
  ],
];

export interface State {
  readonly name: string;
  enter(): Promise<unknown>;
  leave(): Promise<unknown>;
}

/** Returns a line for each case: its requests, their replies, and what they have left in the key and in the script cache. */
export async function probeState(port: number, hasTransactions: boolean, state: State): Promise<string[]> {
  await (await open(port)).call(['SCRIPT', 'LOAD', WRITES]);
  const timings = hasTransactions ? TIMINGS : TIMINGS.slice(0, 1);
  const cases = await Promise.all(
    timings.flatMap((timing, row) =>
      REQUESTS.map(async (requestsFor, column) => {
        const key = `${state.name}:${row}:${column}`;
        const [before, during] = timing(requestsFor(key));
        const client = await open(port);
        await client.ask(`SET ${key} 5`, ...before);
        return { before, client, during, key };
      }),
    ),
  );
  await state.enter();
  const replies = await Promise.all(cases.map(({ client, during }) => client.ask(...during)));
  await state.leave();
  return Promise.all(
    cases.map(async ({ before, client, during, key }, at) => {
      const script = [...before, ...during].find((words) => Array.isArray(words))?.[1] ?? WRITES;
      const left = await client.ask(`GET ${key}`, `EVALSHA ${shaOf(script)} 1 ${key}`);
      return JSON.stringify([before, during, replies[at], left]);
    }),
  );
}
