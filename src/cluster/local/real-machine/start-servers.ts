/** Starts the processes of nodes and endpoints, or has their partner do it. */

import { appendFileSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { attempt } from '../../../base/errors/user-error.js';
import { startOwnProcess } from '../../../base/process/own-process.js';
import { stateOf } from '../../../base/process/process-identity.js';
import { SLOW_MACHINE, type Timeout } from '../../../base/progress/timeouts.js';
import { timeouts } from '../../../base/system/process-timeouts.js';
import { askPartner, type Partner, type StartedServer } from '../../../door/partners/ask-partner.js';
import {
  answerOf,
  endpointCommand,
  nodeCommand,
  type ServerCommand,
  withLog,
} from '../../../door/partners/server-commands.js';
import type { NodeOrder, StartedEndpoint, StartedProcess } from '../machine.js';

const ENDPOINT_START_MS_MAX = 30_000;

export async function startNode(order: NodeOrder, script?: string): Promise<StartedProcess> {
  const { file, onLog, partner } = order;
  const { ending, identity } = (await askPartner(partner, file)) ?? start(nodeCommand(order, script), onLog);
  let end: string | null | undefined;
  void ending.then((text) => {
    end = text;
  });
  const hasVanished = (): boolean => end === null && (identity === null || stateOf(identity) === 'ended');
  return { identity, ended: () => end ?? (hasVanished() ? 'unknown cause' : null) };
}

export async function startEndpoint(
  file: string,
  logFile: string,
  partner?: Partner,
): Promise<StartedEndpoint> {
  const started = (await askPartner(partner, file)) ?? start(endpointCommand(file, logFile));
  let timeout: Timeout | undefined;
  const answer = await new Promise<string>((resolve) => {
    timeout = timeouts.start(ENDPOINT_START_MS_MAX, () => resolve(''), { excuses: SLOW_MACHINE });
    void started.answer.then(resolve);
  });
  timeout?.cancel();
  return { identity: started.identity, answer };
}

function start(
  { answers, cwd, env, logFile, words }: ServerCommand,
  onLog?: NodeOrder['onLog'],
): StartedServer {
  const { child, ending, identity } = withLog(logFile, (log) =>
    startOwnProcess(process.execPath, words, {
      stdio: onLog ? ['ignore', 'pipe', 'pipe'] : ['ignore', answers ? 'pipe' : log, log],
      // A node in the foreground sees this channel close, even if this process is killed.
      ipc: onLog !== undefined,
      cwd,
      env,
    }),
  );
  if (onLog === undefined) child.unref();
  else for (const output of [child.stdout, child.stderr]) copyLog(output, logFile, onLog);
  return { identity, ending, answer: answers ? answerOf(child, ending) : Promise.resolve('') };
}

function copyLog(output: Readable | null, file: string, onLog: (text: string) => void): void {
  output?.setEncoding('utf8').on('data', (text: string) => {
    onLog(text);
    // A full disk is no reason to stop serving.
    attempt(() => appendFileSync(file, text, { mode: 0o600 }));
  });
}
