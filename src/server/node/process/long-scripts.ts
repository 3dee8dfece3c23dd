/** Makes a long script known, in the log and to the tools, and ends it when they ask. See `contracts/liveness/script-files.ts`. */
import { attempt } from '../../../base/errors/user-error.js';
import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { ReplyWriter } from '../../../base/resp/reply-writer.js';
import { toReadable } from '../../../base/text/printable.js';
import {
  type Announcement,
  announceScript,
  type EndReason,
  endReasonIn,
  removeScriptFiles,
  SCRIPT_CHECK_MS,
} from '../../../contracts/liveness/script-files.js';
import { LONG_SCRIPT_MS, nameScript } from '../../../contracts/report/long-script.js';
import { seenScript } from '../../../contracts/trace/script-title.js';
import type { RunningScript, ScriptSupervisor } from '../../scripting/deadline.js';
import type { NodeLog } from './node-log.js';
import { markProgress } from './process-file.js';

const ERRORS: Readonly<Record<EndReason, ErrorReply>> = {
  kill: new ErrorReply('ERR Script killed by user with SCRIPT KILL... It changed nothing'),
  stop: new ErrorReply('ERR the script kept its node from stopping; it was stopped and changed nothing'),
};

export class LongScripts implements ScriptSupervisor {
  private announced: Announcement | null = null;
  private checkAtMs = LONG_SCRIPT_MS;

  /** `status` must only read, since it is called in the middle of a script. */
  constructor(
    private readonly folder: string,
    private readonly log: Pick<NodeLog, 'info' | 'warn'>,
    private readonly status: () => Reply,
  ) {}

  check(script: RunningScript, runningMs: number): ErrorReply | null {
    if (runningMs < this.checkAtMs) return null;
    this.checkAtMs = runningMs + SCRIPT_CHECK_MS;
    this.announced ??= this.announce(script, runningMs);
    // Life signs end after two minutes, which a script may outlast on a busy machine.
    markProgress(this.folder);
    const reason = endReasonIn(this.folder, this.announced);
    return reason === null ? null : ERRORS[reason];
  }

  ended(error: ErrorReply | null): void {
    const { announced } = this;
    if (announced === null) return;
    this.announced = null;
    this.checkAtMs = LONG_SCRIPT_MS;
    removeScriptFiles(this.folder);
    const tookMs = Date.now() - announced.beganAtMs;
    const fields = { sha: announced.sha, tookMs };
    if (error === null) this.log.info(fields, `${nameScript(announced)} ended after ${tookMs} ms`);
    else this.log.warn(fields, `${nameScript(announced)} was stopped after ${tookMs} ms: ${error.message}`);
  }

  private announce({ name, text }: RunningScript, runningMs: number): Announcement {
    const { sha, title } = seenScript(name, text);
    const status = attempt(() => encoded(this.status()));
    const announcement = {
      sha,
      ...(title !== undefined && { title: toReadable(title) }),
      beganAtMs: Math.floor(Date.now() - runningMs),
      ...(status !== undefined && { status }),
    };
    announceScript(this.folder, announcement);
    this.log.warn({ sha }, `${nameScript(announcement)} is long, and other requests wait for it`);
    return announcement;
  }
}

function encoded(reply: Reply): string {
  const writer = new ReplyWriter();
  writer.write(reply, 3);
  let text = '';
  while (writer.length > 0) text += writer.take().toString('latin1');
  return text;
}
