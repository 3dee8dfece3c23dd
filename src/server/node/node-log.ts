/** The log of a node: one JSON object per line on standard output, which is the node's log file. */
import pino from 'pino';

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
