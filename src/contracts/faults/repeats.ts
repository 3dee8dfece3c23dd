/** Whether a client has sent a write again after a fault lost or delayed its reply, and whether the write was applied twice. */

/** A write that has reached the data while a fault was watching for it. */
export interface Sending {
  /** Equal for identical requests in the same database. EVAL and EVALSHA of one script are identical. */
  readonly request: string;
  /** Whether a key appeared, disappeared or got another value. A new time to live and a message do not count. */
  readonly changedData: boolean;
  /** Only for a request with a script. */
  readonly script?: { readonly keysWritten: number; readonly reply: string };
  /** It cannot be a retry: its connection sent it together with the struck write, or after the late reply. */
  readonly isFollowUp?: true;
}

export type RepeatRecord =
  | ({ readonly type: 'sending' } & Sending)
  /** The fault has struck the reply of this sending, which has a record of its own before this one. */
  | ({ readonly type: 'unanswered' } & Sending);

/**
 * The next identical request after a struck write counts as its repeat, on any connection. A client may also send that by design:
 * only a run without faults can show it, by having as many identical requests as `identical`.
 */
export interface Repeats {
  /** How many struck writes were sent again. */
  readonly sent: number;
  /** How many of them changed data both times. */
  readonly applied: number;
  /** How often the requests of the struck writes have reached the data in all, before and after their strikes. */
  readonly identical: number;
}

/** A client retries soon, so it is enough to remember this many struck requests, and as many others. */
const REQUESTS_MAX = 10_000;
/** Each sending answers one that waits, so only simultaneous strikes on several nodes leave more than one. */
const WAITING_MAX = 16;

type Outcome = Pick<Sending, 'changedData' | 'script'>;

export interface SavedRepeats {
  readonly totals: readonly [sent: number, applied: number, identical: number];
  readonly struck: readonly (readonly [string, readonly Outcome[]])[];
  readonly others: readonly (readonly [string, number])[];
}

export class RepeatCounter {
  readonly totals: Record<keyof Repeats, number>;
  /** For each struck request, its sendings that have no repeat yet, oldest first. */
  readonly struck: Map<string, Outcome[]>;
  /** How often each of the other requests was sent. */
  private readonly others: Map<string, number>;

  constructor(saved: SavedRepeats = { totals: [0, 0, 0], struck: [], others: [] }) {
    const [sent, applied, identical] = saved.totals;
    this.totals = { sent, applied, identical };
    this.struck = new Map(saved.struck.map(([request, waiting]) => [request, waiting.map(outcomeOf)]));
    this.others = new Map(saved.others);
  }

  saved(): SavedRepeats {
    const { applied, identical, sent } = this.totals;
    return { totals: [sent, applied, identical], struck: [...this.struck], others: [...this.others] };
  }

  add(record: RepeatRecord): void {
    const { others, struck, totals } = this;
    const { request } = record;
    const waiting = struck.get(request);
    const sendings = others.get(request) ?? 0;
    // A request that is deleted and set again becomes the newest of its map.
    others.delete(request);
    if (record.type === 'unanswered') {
      totals.identical += sendings;
      struck.delete(request);
      struck.set(request, [...(waiting ?? []), outcomeOf(record)].slice(-WAITING_MAX));
      forgetOldest(struck, REQUESTS_MAX);
    } else if (waiting === undefined) forgetOldest(others.set(request, sendings + 1), REQUESTS_MAX);
    else {
      totals.identical += 1;
      const first = waiting.shift();
      if (first === undefined || record.isFollowUp) return;
      totals.sent += 1;
      if (first.changedData && record.changedData && !recognisesDuplicate(first, record)) totals.applied += 1;
    }
  }
}

/** Keeps at least the newest `count` keys. It deletes in batches, because finding the oldest key is slow after many deletions. */
export function forgetOldest(keys: Map<string, unknown> | Set<string>, count: number): void {
  if (keys.size <= 1.1 * count) return;
  for (const key of [...keys.keys()].slice(0, -count)) keys.delete(key);
}

function outcomeOf({ changedData, script }: Outcome): Outcome {
  return { changedData, ...(script && { script }) };
}

/** A script that recognises a duplicate may still take note of it, as BullMQ's do. It then writes fewer keys, and answers alike. */
function recognisesDuplicate({ script: first }: Outcome, { script: repeat }: Outcome): boolean {
  if (!first || !repeat) return false;
  return repeat.keysWritten < first.keysWritten && repeat.reply === first.reply;
}

export function repeatsText(repeats: Repeats): string {
  const sent = repeats.sent === 1 ? '1 struck write was' : `${repeats.sent} struck writes were`;
  return `${sent} sent again; ${repeats.applied === 0 ? 'none' : repeats.applied} applied twice.`;
}
