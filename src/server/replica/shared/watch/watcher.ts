/**
 * One client that follows changes, and what it is sent.
 *
 * A watcher gets the whole string after each change, even after APPEND or SETBIT. So watching a long string slows down its writes.
 */
import { UNCOPIED_BYTES_MIN } from '../../../../base/bytes/output-buffer.js';
import type { WatchPushKind, WatchScope } from '../../../../base/resp/changes.js';
import { BytesReply, ErrorReply, PushReply, type Reply } from '../../../../base/resp/reply.js';
import type { WatchedChange } from '../../../store/changes/change.js';

/** The connection of a watcher. */
export interface WatchOutput {
  push(reply: PushReply): void;
  /** Whether the client has much left to read. */
  isFull(): boolean;
}

export class Watcher {
  /** It has all changes up to this revision. While it shares a reading, that may have come further. */
  revision = 0;
  isEnded = false;
  /** Whether it was sent nothing since the last report of progress was due. */
  isQuiet = true;
  /** Ends what it is doing at the moment. */
  leave: (() => void) | null = null;

  constructor(
    readonly scope: WatchScope,
    readonly output: WatchOutput,
    private readonly ended: () => void,
  ) {}

  send(push: PushReply): void {
    this.isQuiet = false;
    this.output.push(push);
  }

  /** Without a reason, the client is not told. */
  end(reason: ErrorReply | null): void {
    if (this.isEnded) return;
    this.isEnded = true;
    this.leave?.();
    this.ended();
    if (reason !== null) this.send(watchPush('ended', this.revision, reason.message));
  }
}

export function watchPush(kind: WatchPushKind, revision: number, ...rest: readonly Reply[]): PushReply {
  return new PushReply([kind, revision, ...rest]);
}

/** All receivers refer to the same bytes of a long value. */
export function changeReply({ key, type, value }: WatchedChange): Reply {
  const isLong = value !== null && value.length >= UNCOPIED_BYTES_MIN;
  return [type, key, isLong ? new BytesReply(Buffer.from(value, 'latin1')) : value];
}

export function compacted(reason: string): ErrorReply {
  return new ErrorReply(`COMPACTED ${reason}`);
}

export type WatchHandle = Pick<Watcher, 'end' | 'isEnded'>;
