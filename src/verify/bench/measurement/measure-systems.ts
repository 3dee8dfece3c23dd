/** Measures systems with the same work, one after the other, and repeats that in rounds. */

import { execaNode } from 'execa';
import { UserError } from '../../../base/errors/user-error.js';
import { builtFile } from '../../../base/system/built-file.js';
import type { LoadResult, LoadTask } from '../load/load-task.js';
import { LoadWorker, type OnProgress } from '../load/load-worker.js';
import type { ProtocolName } from '../protocols/protocols.js';
import type { Workload } from '../workload.js';
import { costsBetween } from './costs.js';
import type { Round, SystemResult } from './result.js';
import type { System } from './system.js';

/** Before the measurement, while code is compiled and caches fill. */
const WARM_UP_MS_MAX = 2000;
const WARM_UP_SHARE = 0.2;
const GENERATOR_WARM_UP_MS = 300;
const GENERATOR_MS = 1000;
/** Gets should find a value, so every key is written first, with many requests at once. */
const [FILL_CLIENTS, FILL_PIPELINE_MAX, FILL_BATCH_BYTES] = [32, 16, 65_536];

export interface Measurement {
  readonly workload: Workload;
  /** The cluster comes first. */
  readonly systems: readonly System[];
  readonly rounds: number;
  readonly signal: AbortSignal;
  readonly onProgress: (text: string) => void;
}

/** Rejects with the reason of the signal if that is aborted, and with `NO_SUCCESS` if no request succeeds. */
export function measureSystems(measurement: Measurement): Promise<readonly SystemResult[]> {
  return LoadWorker.use(measurement.signal, (worker) => new Measuring(measurement, worker).run());
}

class Measuring {
  private readonly generatorRates = new Map<ProtocolName, number>();

  constructor(
    private readonly measurement: Measurement,
    private readonly worker: LoadWorker,
  ) {}

  async run(): Promise<readonly SystemResult[]> {
    const { rounds, systems } = this.measurement;
    const results: { system: System; generatorPerSecond: number; rounds: Round[] }[] = [];
    for (const system of systems) {
      const generatorPerSecond = await this.generatorRate((await system.target()).protocol);
      await this.prepare(system);
      results.push({ system, generatorPerSecond, rounds: [] });
    }
    for (let round = 1; round <= rounds; round += 1) {
      const place = rounds === 1 ? '' : `, round ${round} of ${rounds}`;
      for (const result of results) result.rounds.push(await this.measure(result.system, place));
    }
    return results.map(({ system: { name, description }, ...result }) => ({ name, description, ...result }));
  }

  private async prepare(system: System): Promise<void> {
    const { keys, putShare, valueBytes, durationMs } = this.measurement.workload;
    if (putShare < 1) {
      await this.load(system, 'writing the keys', {
        clients: FILL_CLIENTS,
        pipeline: Math.max(1, Math.min(FILL_PIPELINE_MAX, Math.floor(FILL_BATCH_BYTES / valueBytes))),
        putShare: 1,
        keyOrder: 'each once',
        shardLeaders: undefined,
        durationMs: null,
        requests: keys,
        ratePerSecond: null,
      });
    }
    const warmUpMs = Math.min(WARM_UP_MS_MAX, WARM_UP_SHARE * (durationMs ?? WARM_UP_MS_MAX));
    await this.load(system, 'warming up', { durationMs: warmUpMs, requests: null });
  }

  private async measure(system: System, place: string): Promise<Round> {
    const before = await system.usage();
    const load = await this.load(system, `measuring${place}`);
    return { load, costs: costsBetween(before, await system.usage(), load) };
  }

  private async load(system: System, doing: string, changes: Partial<LoadTask> = {}): Promise<LoadResult> {
    const task: LoadTask = {
      ...this.measurement.workload,
      ...(await system.target()),
      keyOrder: 'random',
      ...changes,
    };
    const result = await this.worker.run(task, this.reporter(`${system.name}: ${doing}`));
    if (result.requests > 0) return result;
    const kinds = Object.entries(result.errors).map(([kind, count]) => `${count} times ${kind}`);
    throw new UserError(
      'NO_SUCCESS',
      `No request to ${system.name} succeeded${kinds.length === 0 ? '' : `: ${kinds.join(', ')}`}.`,
      system === this.measurement.systems[0]
        ? 'To see the state of the cluster: conclave status'
        : `To leave it out, remove ${system.name} from --against.`,
    );
  }

  /** What the load generator reaches with a server that only answers. */
  private async generatorRate(protocol: ProtocolName): Promise<number> {
    const known = this.generatorRates.get(protocol);
    if (known !== undefined) return known;
    const { signal, workload } = this.measurement;
    this.measurement.onProgress('measuring the load generator');
    const rate = await withAnsweringServer(protocol, workload.valueBytes, signal, async (port) => {
      const task: LoadTask = {
        ...workload,
        protocol,
        servers: [{ host: '127.0.0.1', port }],
        isSpread: false,
        password: null,
        keyOrder: 'random',
        requests: null,
        ratePerSecond: null,
        durationMs: GENERATOR_WARM_UP_MS,
      };
      await this.worker.run(task);
      return (await this.worker.run({ ...task, durationMs: GENERATOR_MS })).requestsPerSecond;
    });
    this.generatorRates.set(protocol, rate);
    return rate;
  }

  /** Shows the rate since the last report. */
  private reporter(title: string): OnProgress {
    this.measurement.onProgress(title);
    let [lastMs, lastRequests] = [performance.now(), 0];
    return (requests) => {
      const nowMs = performance.now();
      const rate = Math.round((1000 * (requests - lastRequests)) / (nowMs - lastMs));
      [lastMs, lastRequests] = [nowMs, requests];
      this.measurement.onProgress(`${title}, ${rate} requests/s`);
    };
  }
}

/** Runs the server that only answers in a process of its own, and calls `work` with its port. */
async function withAnsweringServer<T>(
  protocol: ProtocolName,
  valueBytes: number,
  signal: AbortSignal,
  work: (port: number) => Promise<T>,
): Promise<T> {
  const file = builtFile('cli', 'bench-answering-server.js');
  const child = execaNode(file, [protocol, String(valueBytes)], {
    nodeOptions: [],
    ipc: true,
    stdio: 'ignore',
    cleanup: false,
    reject: false,
  });
  try {
    const address = await child.getOneMessage().finally(() => signal.throwIfAborted());
    return await work((address as { readonly port: number }).port);
  } finally {
    child.kill();
    await child;
  }
}
