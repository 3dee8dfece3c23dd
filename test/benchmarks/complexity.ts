/**
 * Runs every command that reads or writes keys on a store in this process, at one size and at ten times that, and lists those
 * whose cost grows faster than documented. Then it times series of APPEND on three nodes. It exits with code 1 if it lists any.
 * `npm run benchmark -- complexity ZADD SPOP` runs only these commands, and shows all their figures.
 */
import { describedCommand } from '../../src/base/resp/catalog/catalog.js';
import { commandTable } from '../../src/server/store/commands/command-table.js';
import { CASES, type Case, commandOf } from './complexity/cases.js';
import { SizedStore } from './complexity/sized-store.js';
import { alternately, BenchmarkCluster, timed } from './harness.js';

const SIZE = 2000;
const FACTOR = 10;
/** Allows for logarithms and the processor's caches. The next higher complexity would cost `FACTOR` times as much. */
const TOLERANCE = 3;
/** A long reply or result also survives garbage collections, which a short one does not. */
const GROWING_TOLERANCE = 5;
const APPENDS = 1000;
/** So that waiting for disks does not hide what the commands cost. */
const PIPELINE = 50;
const SUFFIX = 'x'.repeat(100);
const CALL_MS_MAX = 60_000;
const APPEND_RATIO_MAX = 12;

const chosen = process.argv.slice(3).map((name) => name.toUpperCase());
const unknown = chosen.find((name) => !commandTable.has(name));
if (unknown !== undefined) {
  console.error(`Expected commands that read or write keys, such as ZADD, got ${unknown}.`);
  process.exit(2);
}
const isChosen = (name: string): boolean => chosen.length === 0 || chosen.includes(name);
const [small, large] = [new SizedStore(SIZE), new SizedStore(FACTOR * SIZE)];
let listed = 0;

function report(what: string, smallMs: number, largeMs: number, ratioMax: number, isShown: boolean): void {
  const ratio = largeMs / smallMs;
  const figures = `${smallMs.toFixed(3)} ms, then ${largeMs.toFixed(3)} ms: ${ratio.toFixed(1)} times`;
  if (ratio > ratioMax) {
    listed += 1;
    console.log(`${what}: ${figures}, which is more than ${ratioMax}`);
  } else if (isShown) console.log(`${what}: ${figures}`);
}

/** The fastest round counts, because garbage collection and the compiler only add time. */
function measure({ exponent, text }: Case, isInScript: boolean): void {
  const rounds = Array.from({ length: exponent === 0 ? 31 : 7 }, () => ({
    smallMs: small.time(text, isInScript),
    largeMs: large.time(text, isInScript),
  }));
  report(
    isInScript ? `${text} (in a script)` : text,
    Math.min(...rounds.map(({ smallMs }) => smallMs)),
    Math.min(...rounds.map(({ largeMs }) => largeMs)),
    exponent === 0 ? TOLERANCE : GROWING_TOLERANCE * FACTOR ** exponent,
    chosen.length > 0,
  );
}

async function measureAppends(cluster: BenchmarkCluster): Promise<void> {
  await cluster.conclave('up', '--nodes', '3');
  const { id } = await cluster.leader();
  const leader = cluster.members.find((member) => member.id === id);
  if (leader === undefined) throw new Error('no leader');
  const client = await cluster.connect(leader);
  const series = (count: number) => async (): Promise<number> => {
    await client.call(['DEL', 'log'], CALL_MS_MAX);
    return timed(async () => {
      for (let sent = PIPELINE; sent <= count; sent += PIPELINE) {
        const calls = Array.from({ length: PIPELINE }, () =>
          client.call(['APPEND', 'log', SUFFIX], CALL_MS_MAX),
        );
        const reply = (await Promise.all(calls)).at(-1);
        if (reply !== sent * SUFFIX.length) throw new Error(`APPEND answered ${JSON.stringify(reply)}`);
      }
    });
  };
  try {
    const [fewMs, manyMs] = await alternately(series(APPENDS), series(FACTOR * APPENDS), 5);
    report(`${APPENDS} and ${FACTOR * APPENDS} APPEND on three nodes`, fewMs, manyMs, APPEND_RATIO_MAX, true);
  } finally {
    client.close();
  }
}

const cases = CASES.filter((each) => isChosen(commandOf(each)));
for (const each of cases) {
  measure(each, false);
  const description = describedCommand(commandOf(each));
  const isForScripts = description?.group !== 'scripting' && !description?.flags.includes('noscript');
  if (each.exponent === 0 && isForScripts) measure(each, true);
}
if (isChosen('APPEND')) await BenchmarkCluster.run(measureAppends);
console.log(
  `${cases.length} cases of ${new Set(cases.map(commandOf)).size} commands; ${listed} grow too fast.`,
);
process.exitCode = listed > 0 ? 1 : 0;
