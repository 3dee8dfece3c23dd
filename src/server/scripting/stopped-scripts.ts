/**
 * Keeps a runaway script from stopping its node again and again. Its other calls have queued up while it ran, and each would run to the
 * limit. Some of them may be correct, so they do run, but with a short limit.
 *
 * A node cannot see which requests were already waiting in sockets or on other nodes. So the short limits hold until it has had time
 * for other work.
 */
import { sha1Of } from '../../base/bytes/sha1.js';
import type { BinaryString } from '../../base/resp/reply.js';

/** A call that repeats a stopped one ends in time only if its keys have changed. */
const REPEATED_MS = 10;
/** Each stopped call halves the limit of the next, within these bounds. So together they take little longer than one more run. */
const ALLOWED_MS_MIN = 50;
export const ALLOWED_MS_MAX = 2000;
/** The same for the calls behind one that a user has ended, who expects the node back at once. */
export const ALLOWED_AFTER_KILL_MS_MAX = 250;
/** The short limits end after this much time outside scripts, or after the longer time in any case. */
const FREE_MS = 2000;
const PERIOD_MS_MAX = 60_000;

export interface ScriptCall {
  /** The SHA-1 of the script. */
  readonly name: string;
  /** The whole command, with the script at position 1. */
  readonly words: readonly BinaryString[];
}

export class StoppedScripts {
  private readonly allowedMsByName = new Map<string, number>();
  private readonly calls = new Set<string>();
  /** The limit after the latest stop. */
  private latestMs = 0;
  private sinceMs = 0;
  private busyMs = 0;

  /** Call this before each request with scripts. */
  expire(nowMs: number): void {
    if (this.calls.size === 0) return;
    const passedMs = nowMs - this.sinceMs;
    if (passedMs - this.busyMs < FREE_MS && passedMs < PERIOD_MS_MAX) return;
    this.allowedMsByName.clear();
    this.calls.clear();
  }

  get isEmpty(): boolean {
    return this.calls.size === 0;
  }

  /** Null if the usual limits apply. */
  allowedMs(call: ScriptCall): number | null {
    const { allowedMsByName } = this;
    // An application may write its values into the text, so that no two calls have the same script.
    const allowedMs = allowedMsByName.get(call.name) ?? (allowedMsByName.size > 1 ? this.latestMs : null);
    return allowedMs !== null && this.calls.has(keyOf(call)) ? REPEATED_MS : allowedMs;
  }

  noteWork(tookMs: number): void {
    this.busyMs += tookMs;
  }

  /** A call was stopped after `tookMs`. One that had a short limit does not prolong those limits, so a slow call can be tried again. */
  add(call: ScriptCall, tookMs: number, nowMs: number, allowedMsMax: number): void {
    if (this.allowedMs(call) === null) {
      this.sinceMs = nowMs;
      this.busyMs = 0;
    }
    const key = keyOf(call);
    if (this.calls.has(key)) return;
    this.calls.add(key);
    this.latestMs = Math.max(ALLOWED_MS_MIN, Math.min(Math.floor(tookMs / 2), allowedMsMax));
    this.allowedMsByName.set(call.name, this.latestMs);
  }
}

function keyOf({ name, words }: ScriptCall): string {
  return sha1Of([name, ...words.slice(2)].join(' '));
}
