/** Reads keys, and loads large collections, until a command has all that it asks for. All its keys are then as they were at one revision. */

import { ErrorReply } from '../../../base/resp/reply.js';
import type { Consistency } from '../../../contracts/report/engines.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { Host } from '../../replica/contract/host.js';
import { hasTimedOut } from '../../replica/contract/timeouts.js';
import { noMajority, partsMissing, writtenByOthers } from '../error-replies.js';
import type { States } from '../keys/held-key.js';
import type { KeyCache } from '../keys/key-cache.js';
import { ContentNeeded, PartedRecord } from '../keys/parted-record.js';
import type { KeyReader } from '../reads/key-reader.js';
import { resultOf } from '../reads/range-pages.js';
import type { Trial } from '../trial.js';
import type { PartLoader } from './part-loader.js';

/** Smaller collections are loaded along with the one that is needed, or a script on many of them would run once for each. */
const ALONG_BYTES_MAX = 256 * 1024;
const LOADS_AT_ONCE = 32;
const LOSSES_MAX = 5;

export interface TrialRequest {
  run(states: States): Trial;
  /** `revision` is the one at which the keys were read. */
  done(trial: Trial, states: States, revision: number): void;
  failed(reply: ErrorReply): void;
}

interface Reading {
  readonly request: TrialRequest;
  names: readonly string[];
  revision: number;
  /** When its timeout began. Loading moves it, because that is progress. */
  sinceMs: number;
  /** The heads whose parts etcd did not have. */
  readonly lost: string[];
}

export class TrialReader {
  constructor(
    private readonly reader: Pick<KeyReader, 'read'>,
    private readonly loader: PartLoader,
    private readonly cache: KeyCache,
    private readonly host: Pick<Host, 'nowMs'>,
    private readonly options: { readonly consistency: Consistency; readonly timeoutMs: number },
  ) {}

  read(names: readonly string[], request: TrialRequest): void {
    this.readKeys({ request, names, revision: 0, sinceMs: this.host.nowMs(), lost: [] });
  }

  private readKeys(reading: Reading): void {
    this.reader.read(
      reading.names,
      (states, revision) => {
        reading.revision = revision;
        this.run(reading, states);
      },
      (reply, waitedMs) => reading.request.failed(reply ?? noMajority(waitedMs)),
    );
  }

  private run(reading: Reading, states: States): void {
    const { names, request } = reading;
    invariant(
      names.every((name) => states.has(name)),
      'a read returns the state of every key that it was asked for',
    );
    const trial = request.run(states);
    if (trial.reply instanceof ContentNeeded) void this.load(reading, states, trial.reply);
    else if (trial.missing.size === 0) request.done(trial, states, reading.revision);
    // A script may ask for other names each time.
    else if (hasTimedOut(this.host, reading.sinceMs, this.options.timeoutMs))
      request.failed(writtenByOthers());
    else {
      reading.names = [...new Set([...names, ...trial.missing])];
      this.readKeys(reading);
    }
  }

  private async load(reading: Reading, states: States, needed: ContentNeeded): Promise<void> {
    const { lost, names, request } = reading;
    const { record } = needed;
    const startedMs = this.host.nowMs();
    const along = names.map((name) => states.get(name)?.record).filter(isCheapToLoad);
    const failure = await resultOf(() => this.loadAll([...new Set([record, ...along])], states));
    reading.sinceMs += this.host.nowMs() - startedMs;
    if (failure instanceof ErrorReply) request.failed(failure);
    else if (record.isLoaded) this.run(reading, states);
    // Parts are deleted only after their head, so the key must have changed.
    else if (lost.includes(record.stored)) request.failed(partsMissing(record.name));
    else if (lost.push(record.stored) > LOSSES_MAX) request.failed(needed);
    else this.readKeys(reading);
  }

  private async loadAll(records: readonly PartedRecord[], states: States): Promise<void> {
    const load = async (record: PartedRecord): Promise<void> => {
      await this.loader.load(record, this.options);
      const held = states.get(record.name);
      if (held !== undefined && record.isLoaded) this.cache.put(record.name, held);
    };
    for (let start = 0; start < records.length; start += LOADS_AT_ONCE)
      await Promise.all(records.slice(start, start + LOADS_AT_ONCE).map(load));
  }
}

function isCheapToLoad(record: unknown): record is PartedRecord {
  return (
    record instanceof PartedRecord &&
    !record.isLoaded &&
    record.head.logBytes - (record.known?.head.logBytes ?? 0) <= ALONG_BYTES_MAX
  );
}
