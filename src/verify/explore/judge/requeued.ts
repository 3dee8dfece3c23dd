/**
 * Recognizes a recovery that puts a job back into its queue. The job is then pushed, taken or acknowledged once more than without faults,
 * but it exists only once, because what each of these writes had done was undone.
 */
import type { BinaryString } from '../../../base/resp/reply.js';
import {
  kindOfRequest,
  type NotedCommand,
  type RecordedRequest,
} from '../../../contracts/recording/recording.js';
import {
  hasEffect,
  hasResult,
  isIdempotent,
  isSameBatch,
  isScript,
  pushes,
  type Requests,
  reserves,
  takes,
  wasCarriedOut,
} from '../requests.js';
import type { Strike } from './harm.js';

/** A recording has only the start of a long reply. */
const COMPARED_BYTES = 2048;

/** Whether `repeat` does to a job that was put back what `write` had done to it before. */
export function isRequeued(strike: Strike, write: RecordedRequest, repeat: RecordedRequest): boolean {
  return write.commands.every((command) => {
    if (pushes(command)) return wasTakenInVain(strike, write, command, repeat);
    if (takes(command) || reserves(command))
      return isPutBack(strike, write, command) && releaseOf(strike, write, command) !== undefined;
    if (isIdempotent(command) || !hasEffect(command, 'removes-members')) return isIdempotent(command);
    const since = writesAfter(strike, write);
    const [key = '', job = ''] = [command.keys[0], command.words.at(-1)];
    return since.slice(0, since.indexOf(repeat)).some((one) => puts(one, key, job));
  });
}

/** Whether the fault has struck the worker that had the pushed job in hand. If that worker was undisturbed, the job runs twice. */
function wasTakenInVain(
  strike: Strike,
  push: RecordedRequest,
  { keys, name, words }: NotedCommand,
  repeat: RecordedRequest,
): boolean {
  const { later, run, struck } = strike;
  const takerIn = ({ commands }: RecordedRequest): NotedCommand | undefined =>
    commands.find((one) => sourcesOf(one).includes(keys[0] ?? ''));
  const takings = writesAfter(strike, push).filter(
    (one) => !later.includes(one) && hasResult(one) && takerIn(one),
  );
  const [first, second] = [push, repeat].map((one) => run.places?.calls.get(one)?.frames[0]);
  const mayRetry =
    struck.connection === push.connection && first?.file === second?.file && first?.line === second?.line;
  const jobs = name === 'XADD' ? [push.answer?.text ?? ''] : words.slice(1);
  return (
    jobs.length > 0 &&
    jobs.every((job) => {
      const taking = takings.findLast((one) => replyHas(one, job));
      const command = taking && takerIn(taking);
      const release = command && releaseOf(strike, taking, command);
      if (!taking || !release || isSameBatch(push, struck)) return false;
      if (name === 'XADD' && !release.commands.some((one) => one.words.includes(job))) return false;
      const isLatest = takings.every(
        (one) => one.connection !== taking.connection || one.batch <= taking.batch,
      );
      const isAcknowledging = isSameBatch(release, struck);
      const isInHand = isLatest || isAcknowledging || later.includes(release);
      return isInHand && (taking.connection === struck.connection || isAcknowledging || !mayRetry);
    })
  );
}

/** Whether a write that the test does not send without faults has filled the queue again. */
function isPutBack(strike: Strike, taking: RecordedRequest, command: NotedCommand): boolean {
  const { fault, run, usual } = strike;
  const since = writesAfter(strike, taking);
  const kindOf = (one: RecordedRequest): string => kindOfRequest(one, fault.test.shaper);
  const isExtra = (write: RecordedRequest): boolean => {
    const countIn = (all: Requests): number =>
      all.filter((one) => one.answer?.how === 'served' && kindOf(one) === kindOf(write)).length;
    return usual.every((all) => countIn(all) < countIn(run.recording.requests));
  };
  const fills = (write: RecordedRequest, queue: BinaryString): boolean =>
    write.commands.some((one) => {
      // What a script has done shows only when the same job comes out again.
      if (isScript(write))
        return one.keys.includes(queue) && since.slice(since.indexOf(write)).some(isTakenAgain(taking));
      if (isMove(one)) return one.keys[1] === queue && replyHas(taking, write.answer?.text ?? '');
      // A job may come back in other words, such as with a count of its tries, if a copy has told them.
      return isInsert(one, queue) && (reserves(command) || namesJobOf(one, taking));
    });
  return since.some((write) => sourcesOf(command).some((queue) => fills(write, queue)) && isExtra(write));
}

/** Returns the request that has removed the worker's copy of a job, before the job was taken again. A pop leaves no copy. */
function releaseOf(
  strike: Strike,
  taking: RecordedRequest,
  command: NotedCommand,
): RecordedRequest | undefined {
  if (takes(command)) return taking;
  const holder = command.keys.at(-1) ?? '';
  const since = writesAfter(strike, taking);
  const end = since.findIndex(isTakenAgain(taking));
  const releases = (write: RecordedRequest, one: NotedCommand): boolean => {
    if (isScript(write) || hasEffect(one, 'deletes')) return true;
    if (sourcesOf(one).includes(holder)) return isMove(command) && replyHas(taking, write.answer?.text ?? '');
    return (hasEffect(one, 'removes-members') || one.name === 'XACK') && namesJobOf(one, taking);
  };
  return since
    .slice(0, end < 0 ? undefined : end)
    .find((write) => write.commands.some((one) => one.keys.includes(holder) && releases(write, one)));
}

/** In the order of their replies, since a blocking pop may have been sent long before it takes anything. */
function writesAfter({ run }: Strike, write: RecordedRequest): Requests {
  const all = run.recording.requests
    .filter((one) => one.isWrite && wasCarriedOut(one))
    .sort((one, other) => (one.answer?.atMs ?? 0) - (other.answer?.atMs ?? 0));
  return all.slice(all.indexOf(write) + 1);
}

function isTakenAgain({ answer, digest }: RecordedRequest): (one: RecordedRequest) => boolean {
  return (one) => one.digest === digest && one.answer?.text === answer?.text;
}

function isMove(command: NotedCommand): boolean {
  return reserves(command) && command.name !== 'XREADGROUP';
}

function isInsert(command: NotedCommand, key: BinaryString): boolean {
  return hasEffect(command, 'pushes', 'sets-members') && command.keys[0] === key;
}

function sourcesOf(command: NotedCommand): readonly BinaryString[] {
  if (isMove(command)) return command.keys.slice(0, 1);
  return takes(command) || reserves(command) ? command.keys : [];
}

function puts(write: RecordedRequest, key: BinaryString, job: BinaryString): boolean {
  return write.commands.some((one) =>
    isMove(one)
      ? one.keys[1] === key && replyHas(write, job)
      : isInsert(one, key) && one.words.includes(job, 1),
  );
}

/** The job is the last word of a command, or one of several. The others, such as a count or a score, are numbers. */
function namesJobOf({ words }: NotedCommand, taking: RecordedRequest): boolean {
  return words.some(
    (word, at) => at > 0 && (at === words.length - 1 || Number.isNaN(Number(word))) && replyHas(taking, word),
  );
}

/** Whether the word is the reply, or one of its items. A recording lacks the items of a map, which XREADGROUP gives under RESP3. */
function replyHas({ answer }: RecordedRequest, word: BinaryString): boolean {
  const text = answer?.text ?? '';
  if (/^\d+ fields$/.test(text)) return true;
  if (word.length >= COMPARED_BYTES) return text.includes(word.slice(0, COMPARED_BYTES));
  const isItem = ['[', ', '].some((start) => [']', ', '].some((end) => text.includes(start + word + end)));
  return text === word || (text.startsWith('[') && isItem);
}
