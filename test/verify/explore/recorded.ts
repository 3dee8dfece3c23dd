/** Requests as nodes record them. */
import type { Answered, RecordedRequest } from '../../../src/contracts/recording/recording.js';
import { type BaselineTest, testsIn } from '../../../src/verify/explore/record/baseline.js';
import type { TestRun } from '../../../src/verify/explore/suite/suite-run.js';

export const LOSE_REPLY = { words: ['lose-reply'], strikesReply: true, needsWrite: false, delayMs: 0 };
export const LOSE_REQUEST = { ...LOSE_REPLY, words: ['lose-request'], strikesReply: false };

export function sent(
  name: string,
  key: string,
  how: Answered = 'served',
  rest: string[] = [],
): RecordedRequest {
  return {
    ...{
      atMs: 0,
      connection: '',
      batch: 0,
      database: 0,
      wasWaiting: false,
      isTransaction: false,
      isLastNoted: false,
      isWatched: rest.includes('watched'),
      client: '',
    },
    commands: [
      {
        name,
        keys: name === 'KEYS' ? [] : name === 'RPOPLPUSH' ? [key, ...rest] : [key],
        words: [key, ...rest],
        count: 1,
        isBySha: name.startsWith('script:'),
        setsExpiry: name === 'EXPIRE' || rest.includes('EX'),
      },
    ],
    isWrite: name !== 'GET' && name !== 'KEYS',
    digest: [name, key, ...rest].join(' '),
    answer: { atMs: 0, how, text: '' },
  };
}

/** A bar separates connections, a semicolon batches, and a comma the requests of a batch. An equals sign gives a reply. */
function requestsOf(text: string): RecordedRequest[] {
  return text.split(' | ').flatMap((batches, connection) =>
    batches.split('; ').flatMap((requests, batch) =>
      requests.split(', ').map((request) => {
        const [words, text = ''] = request.split(' = ');
        const [name, key, ...rest] = words!.split(' ');
        const answer = {
          atMs: 0,
          how: text.startsWith('error')
            ? ('refused' as const)
            : /POP.* = nil$/.test(request)
              ? ('empty' as const)
              : ('served' as const),
          text,
        };
        return { ...sent(name!, key!, 'served', rest), answer, connection: `${connection}`, batch };
      }),
    ),
  );
}

export function testRun(text: string, rest: Partial<TestRun> = {}): TestRun {
  const recording = { commands: 1, requests: requestsOf(text), titles: new Map(), limits: [] };
  const observation = {
    recording,
    hasStruck: true,
    hasChangedTwice: false,
    data: null,
    lifetimes: new Map(),
    copies: [],
    places: null,
    isAssertion: null,
  };
  return {
    id: { file: '/a', name: 'a' },
    result: 'passed',
    message: null,
    durationMs: 1,
    printed: '',
    ...observation,
    ...rest,
  };
}

/** From its two runs without faults. */
export function knownTest(first: string, second = first): BaselineTest {
  return testsIn([testRun(first), testRun(second)]).tests[0]!;
}

/** A semicolon separates the stacks of the requests. `same` is a request that the library has sent again. */
export function placed(run: TestRun, stacks: string): TestRun {
  const calls = new Map();
  const { requests } = run.recording;
  for (const [at, stack] of stacks.split('; ').entries()) {
    const frames = stack.split(' ').map((frame) => ({
      file: frame.split(':')[0],
      line: Number(frame.split(':')[1]),
      function: frame.split(':')[2] ?? '',
    }));
    calls.set(requests[at], stack === 'same' ? calls.get(requests[at - 1]) : { client: 'ioredis', frames });
  }
  return { ...run, places: { calls, waiting: [] } };
}
