/** The log of a node: one JSON object per line on standard output, which is the node's log file. */
import { copyFileSync, statSync, truncateSync } from 'node:fs';
import pino from 'pino';

const LOG_BYTES_MAX = 4 * 1024 * 1024;

export type NodeLog = pino.Logger;

/** Written synchronously, so that the last lines before a crash are in the file. */
export function openLog(node: string): NodeLog {
  const options: pino.LoggerOptions = {
    base: { node },
    timestamp: () => `,"time":${Date.now()}`,
    formatters: { level: (level) => ({ level }) },
  };
  const destination = pino.destination({ fd: 1, sync: true });
  // If the disk is full, the node keeps serving without a log.
  destination.on('error', () => undefined);
  return pino(options, destination);
}

/** Moves the content of a long log to `FILE.1`. The file itself must stay, because it is the standard output of this process. */
export function rotateLog(file: string): void {
  try {
    if (statSync(file).size < LOG_BYTES_MAX) return;
    copyFileSync(file, `${file}.1`);
    truncateSync(file);
  } catch {
    // The file was deleted, or the disk is full. Neither is a reason to stop serving.
  }
}
