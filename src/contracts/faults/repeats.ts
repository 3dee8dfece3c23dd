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

/** `records`: the journal of a fault. */
export function repeatsIn(records: readonly (RepeatRecord | { readonly type: string })[]): Repeats {
  const counts = new Map<string, number>();
  /** For each struck request, its sendings that have no repeat yet, oldest first. */
  const open = new Map<string, Sending[]>();
  let sent = 0;
  let applied = 0;
  for (const record of records) {
    if (!('request' in record)) continue;
    const { request } = record;
    const waiting = open.get(request);
    if (record.type === 'unanswered') {
      if (waiting === undefined) open.set(request, [record]);
      else waiting.push(record);
      continue;
    }
    counts.set(request, (counts.get(request) ?? 0) + 1);
    const first = waiting?.shift();
    if (first === undefined || record.isFollowUp) continue;
    sent += 1;
    if (first.changedData && record.changedData && !recognisesDuplicate(first, record)) applied += 1;
  }
  const identical = [...open.keys()].reduce((sum, request) => sum + (counts.get(request) ?? 0), 0);
  return { sent, applied, identical };
}

/** A script that recognises a duplicate may still take note of it, as BullMQ's do. It then writes fewer keys, and answers alike. */
function recognisesDuplicate({ script: first }: Sending, { script: repeat }: Sending): boolean {
  if (first === undefined || repeat === undefined) return false;
  return repeat.keysWritten < first.keysWritten && repeat.reply === first.reply;
}
