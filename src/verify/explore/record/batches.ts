/** Finds the requests that a client sends without waiting for a reply in between. Whether they also arrive together is a matter of timing. */
import type { RecordedRequest } from '../../../contracts/recording/recording.js';
import { commandsOf, groupBy, isSameBatch, mainKeyOf } from '../requests.js';
import type { TestRun } from '../suite/suite-run.js';

/** redis-rb before version 5 writes each command of a pipeline on its own. It names no library, and only its adapter sees the pipelines. */
export function mayPipelineInPieces({ id, recording }: TestRun): boolean {
  const unnamed = recording.requests.filter(({ client }) => client === '');
  return (
    id?.file.endsWith('.rb') === true &&
    (unnamed.length > 1 || unnamed.some(({ isTransaction }) => isTransaction))
  );
}

/** Returns the requests of `run`. Two of them are in one batch if any of the `evidence`, which are runs of the same test, shows that. */
export function withWholeBatches(run: TestRun, evidence: readonly TestRun[]): readonly RecordedRequest[] {
  const joined = new Set(
    evidence.flatMap((one) => pairsIn(one).flatMap((pair) => (isPipelined(pair, one) ? pair.name : []))),
  );
  const batches = new Map<RecordedRequest, number>();
  for (const { first, name, second } of pairsIn(run))
    if (joined.has(name)) batches.set(second, batches.get(first) ?? first.batch);
  return run.recording.requests.map((request) => ({
    ...request,
    batch: batches.get(request) ?? request.batch,
  }));
}

/** Two requests that follow each other on a connection. */
interface Pair {
  /** It finds the pair again in another run. */
  readonly name: string;
  readonly first: RecordedRequest;
  readonly second: RecordedRequest;
}

function pairsIn({ recording }: TestRun): readonly Pair[] {
  const counts = new Map<string, number>();
  return [...groupBy(recording.requests, ({ connection }) => connection).values()].flatMap((own) =>
    own.flatMap((second, at) => {
      const first = own[at - 1];
      if (first === undefined) return [];
      const commands = `${commandsOf(first)}, ${commandsOf(second)}`;
      counts.set(commands, (counts.get(commands) ?? 0) + 1);
      return { name: `${commands} ${counts.get(commands)}`, first, second };
    }),
  );
}

/** Calls that share a connection overlap by chance, so an overlap counts only on one key. */
function isPipelined({ first, second }: Pair, { places }: TestRun): boolean {
  const pipeline = places?.calls.get(first)?.pipeline;
  return (
    isSameBatch(first, second) ||
    (first.answer !== null && second.atMs < first.answer.atMs && mainKeyOf(first) === mainKeyOf(second)) ||
    (pipeline !== undefined && pipeline === places?.calls.get(second)?.pipeline)
  );
}
