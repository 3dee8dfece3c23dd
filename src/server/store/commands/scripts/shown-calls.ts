/**
 * The commands that a script calls, for those who monitor its client. A script may run on another node than the client's, and more than once.
 * So the calls travel back inside the reply of the run that counts, and the client's node takes them out again.
 */
import { type BinaryString, type Reply, SimpleString } from '../../../../base/resp/reply.js';
import type { SeenScript } from '../../../../contracts/trace/script-title.js';
import { type SeenCall, seenCall } from '../../../../contracts/trace/seen-commands.js';

/** No status of a script has a line feed. */
const MARK = '\ncalls';
const CALLS_BYTES_MAX = 64 * 1024;
/** About what a call takes without its words. */
const CALL_BYTES = 48;

export type Calls = Pick<SeenCall, 'calls' | 'omittedCalls' | 'script'>;

/** Keeps the first calls, and counts the others. */
export class CallList {
  private readonly calls: SeenCall[] = [];
  private omittedCalls = 0;
  private bytes = 0;

  add(database: number, words: readonly BinaryString[], own: Calls = {}): void {
    if (this.bytes >= CALLS_BYTES_MAX) {
      this.omittedCalls += 1;
      return;
    }
    const call = { ...seenCall(database, words), ...own };
    this.calls.push(call);
    for (const each of [call, ...(own.calls ?? [])]) this.bytes += CALL_BYTES + each.words.join().length;
  }

  get kept(): Calls {
    const { calls, omittedCalls } = this;
    return omittedCalls === 0 ? { calls } : { calls, omittedCalls };
  }
}

/** The title travels with the calls, because the client's node may never have seen the text of the script. */
export function withCalls(reply: Reply, script: SeenScript, { kept }: CallList): Reply {
  return [new SimpleString(MARK), reply, JSON.stringify({ script, ...kept })];
}

/** Null for a reply without calls, as when the script has not run. */
export function takeCalls(reply: Reply): (Calls & { readonly reply: Reply }) | null {
  if (!Array.isArray(reply) || !(reply[0] instanceof SimpleString) || reply[0].text !== MARK) return null;
  return { ...(JSON.parse(reply[2] as string) as Calls), reply: reply[1] as Reply };
}
