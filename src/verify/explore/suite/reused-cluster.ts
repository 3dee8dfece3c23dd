/** One temporary cluster for all runs of an exploration. It is emptied in between, because a new one would take a second. */

import { DATABASE_COUNT } from '../../../base/resp/limits.js';
import { type Backend, controlOf } from '../../../cluster/api/backend.js';
import { isOperatingError } from '../../../cluster/api/client-error.js';
import type { Clusters, TemporaryRequest } from '../../../cluster/api/clusters.js';
import { programEnvironmentOf, type VariableTemplates } from '../../../cluster/api/environment.js';
import { beginFault } from '../../../cluster/api/faults/begin-fault.js';
import type { Keys } from '../../../cluster/api/keys.js';
import type { Incident } from '../../../cluster/api/observer.js';
import type { Recorder } from '../../../cluster/api/recorder.js';
import { withCheckedData } from '../../../cluster/transfer/data/data-files.js';
import type { Pipeline, Recording } from '../../../contracts/recording/recording.js';
import type { TlsMistake } from '../../../contracts/report/tls-mistakes.js';
import { copyKeys, type KeyCopy, keysInWindows, type Lifetimes, readLifetimes } from './lifetimes.js';
import { readData, type StoredData } from './stored-data.js';

const SINGLY_DELETED_MAX = 1000;
const NEW_RUN = { notesRequests: true, keepsClients: false };
const NEW_PHASE = { notesRequests: true, keepsClients: true };

export interface ClusterSetup {
  readonly cluster: TemporaryRequest;
  readonly env?: VariableTemplates | undefined;
  /** In force during every run. */
  readonly faults: readonly (readonly string[])[];
  readonly timeoutMs: number;
}

/** What the cluster has seen of the body of a test. */
export interface Observation {
  readonly recording: Recording;
  readonly hasStruck: boolean;
  /** The struck write came again, and changed data both times. The application may have meant that. */
  readonly hasChangedTwice: boolean;
  /** At the end of the body; null unless it was asked for and could be read. */
  readonly data: StoredData | null;
  /** These are about the keys that several requests name. They are read along with the data, and the first also with `readsLifetimes`. */
  readonly lifetimes: Lifetimes;
  readonly copies: readonly KeyCopy[];
}

type Stored = Pick<Observation, 'copies' | 'data' | 'lifetimes'>;
export const NOT_READ: Stored = { data: null, lifetimes: new Map(), copies: [] };

export interface BodyOrder {
  readonly fault: readonly string[] | null;
  readonly readsLifetimes?: boolean;
  readonly pipelines?: readonly Pipeline[];
  /** This key is written just before the body begins. */
  readonly restored?: KeyCopy;
}

/** Ends the fault, and whatever it has done to connections. */
export type EndBody = (readsData: boolean) => Promise<Observation>;

export interface EmptyCluster {
  /** The variables by which a command finds it. */
  readonly environment: NodeJS.ProcessEnv;
  /** Resolves once the nodes record, and the fault is in force. */
  beginBody(order: BodyOrder): Promise<EndBody>;
  /** Returns what was sent since the last body began, even if that body has ended. */
  recorded(): Recording | null;
}

/** A cluster, until it is released. */
interface Held {
  readonly backend: Backend;
  /** Its nodes and its endpoint when it was new. */
  readonly layout: string;
  /** Of the last run; null before the first. */
  recorder: Recorder | null;
  release(): Promise<void>;
}

export class ReusedCluster {
  private held: Held | null = null;

  constructor(
    private readonly clusters: Clusters,
    private readonly setup: ClusterSetup,
    private readonly signal: AbortSignal,
  ) {}

  /** `prepare` gets the cluster and its variables before the run. */
  async forRun(
    prepare?: (backend: Backend, variables: Readonly<Record<string, string>>) => Promise<void> | undefined,
  ): Promise<EmptyCluster> {
    const held = await this.emptyCluster();
    for (const words of this.setup.faults) await beginFault(held.backend, words, this.setup.timeoutMs);
    const environment = programEnvironmentOf(held.backend, this.clusters.files.folder, this.setup.env);
    await prepare?.(held.backend, environment);
    return {
      environment,
      beginBody: (order) => this.beginBody(held, order),
      recorded: () => held.recorder?.read() ?? null,
    };
  }

  /** Call it after `forRun`. A cluster that fails by itself during the run is not used again. */
  async watch<Run>(
    work: () => Promise<Run>,
    report: (incident: Incident) => void,
    note?: (mistake: TlsMistake) => void,
  ): Promise<{ readonly run: Run; readonly incident: Incident | null }> {
    let incident: Incident | null = null;
    const stop = await this.held?.backend.observer.followIncidents((found) => {
      incident = found;
      report(found);
    }, note);
    const run = await work().finally(stop);
    if (incident !== null) await this.close();
    return { run, incident };
  }

  async close(): Promise<void> {
    const { held } = this;
    this.held = null;
    await held?.release();
  }

  private async beginBody(held: Held, order: BodyOrder): Promise<EndBody> {
    const { backend } = held;
    const { fault, restored } = order;
    if (restored !== undefined)
      await this.withKeys(backend, restored.database, async (keys) => {
        await keys.delete([restored.key]);
        await keys.send(restored.command);
      });
    const control = controlOf(backend);
    const recorder = await control.record({ ...NEW_PHASE, pipelines: order.pipelines ?? [] }, this.setup);
    held.recorder = recorder;
    const begun = fault === null ? null : await beginFault(backend, fault, this.setup.timeoutMs);
    return async (readsData) => {
      if (begun !== null) await control.faults.heal({ ids: [begun.id], nodes: null });
      const journal = begun === null ? null : await control.faults.journal(begun);
      const recording = recorder.read();
      const isWhole = recorder.hasSameProcesses();
      if (isWhole && fault?.[2] === 'failover') held.recorder = await control.record(NEW_PHASE, this.setup);
      return {
        recording,
        hasStruck: journal !== null && journal.strikes > 0,
        hasChangedTwice: journal !== null && journal.repeats.applied > 0,
        ...(isWhole ? await this.read(backend, recording, order, readsData) : NOT_READ),
      };
    };
  }

  private async read(
    backend: Backend,
    { requests }: Recording,
    order: BodyOrder,
    readsData: boolean,
  ): Promise<Stored> {
    const { restored } = order;
    const used = requests.map(({ database }) => database);
    let stored = NOT_READ;
    try {
      for (const database of new Set(restored ? [restored.database] : used.length > 0 ? used : [0])) {
        const own =
          order.readsLifetimes || readsData ? requests.filter((one) => one.database === database) : [];
        const names = restored ? [restored.key] : keysInWindows(own);
        if (!readsData && names.length === 0) continue;
        stored = await this.withKeys(backend, database, async (keys) => {
          const lifetimes = await readLifetimes(keys, names);
          const copies = readsData ? await copyKeys(keys, lifetimes, database) : [];
          return {
            lifetimes: new Map([...lifetimes, ...stored.lifetimes]),
            copies: [...stored.copies, ...copies],
            data: readsData ? [...(stored.data ?? []), ...(await readData(keys))] : null,
          };
        });
      }
      return stored;
    } catch (error) {
      // A test may have broken the cluster on purpose.
      if (isOperatingError(error)) return NOT_READ;
      throw error;
    }
  }

  private async withKeys<Result>(
    backend: Backend,
    database: number,
    work: (keys: Keys) => Promise<Result>,
  ): Promise<Result> {
    const { timeoutMs } = this.setup;
    const keys = await backend.keys({ nodes: null, consistency: 'linearizable', timeoutMs, database });
    return work(keys).finally(() => keys.close());
  }

  /** A cluster whose processes or members the command has touched is replaced, which undoes whatever it did. */
  private async emptyCluster(): Promise<Held> {
    const { held } = this;
    try {
      if (held?.recorder?.hasSameProcesses() && (await layoutOf(held.backend)) === held.layout) {
        const control = controlOf(held.backend);
        await control.faults.heal({ ids: null, nodes: null });
        held.recorder = await control.record(NEW_RUN, this.setup);
        if (await this.deleteData(held.backend)) {
          await this.loadData(held.backend);
          return held;
        }
      }
    } catch (error) {
      if (!isOperatingError(error)) throw error;
    }
    await this.close();
    this.held = await this.start();
    return this.held;
  }

  private async loadData(backend: Backend): Promise<void> {
    const { cluster, timeoutMs } = this.setup;
    const options = { cluster: backend.name, timeoutMs, signal: this.signal };
    await withCheckedData(cluster.data ?? [], backend, options, (load) => load(backend));
  }

  /** False if a new cluster would be quicker. */
  private async deleteData(backend: Backend): Promise<boolean> {
    const { hasTransactions } = backend.traits;
    await this.withKeys(backend, 0, async (keys) => {
      if (hasTransactions) await keys.send(['FLUSHALL']);
      await keys.send(['SCRIPT', 'FLUSH']);
      await breakLocks(keys);
    });
    if (hasTransactions) return true;
    const databases = Array.from({ length: DATABASE_COUNT }, (_, database) =>
      this.withKeys(backend, database, deleteSingly),
    );
    return (await Promise.all(databases)).every(Boolean);
  }

  private start(): Promise<Held> {
    return new Promise((resolve, reject) => {
      const removed: Promise<void> = this.clusters.withTemporary('run', async (start) => {
        const backend = await start(this.setup.cluster, this.signal);
        const layout = await layoutOf(backend);
        await new Promise<void>((released) => {
          const release = (): Promise<void> => {
            released();
            return removed;
          };
          resolve({ backend, layout, recorder: null, release });
        });
      });
      removed.catch(reject);
    });
  }
}

async function layoutOf(backend: Backend): Promise<string> {
  const { endpoint, nodes } = await backend.describe();
  return JSON.stringify([endpoint, nodes.map(({ id, pid, role }) => [id, pid, role === 'learner'])]);
}

/** For an engine that cannot change several keys at once. False if there are too many. */
async function deleteSingly(keys: Keys): Promise<boolean> {
  const found = await keys.scan('', SINGLY_DELETED_MAX + 1);
  if (found.length > SINGLY_DELETED_MAX) return false;
  if (found.length > 0) await keys.delete(found);
  return true;
}

/** A broken lock goes to its next waiter. */
async function breakLocks({ locks }: Keys): Promise<void> {
  for (let held = await locks.list(); held.length > 0; held = await locks.list())
    for (const { name } of held) await locks.break(name);
}
