/**
 * Merges the log files of several nodes into one stream, ordered by time. A node moves its older lines to `node.log.1` once its log is
 * full. Following leaves that file out.
 */

import { pause } from '../../../../base/system/poll.js';
import { processName } from '../../../../contracts/members/proxy-name.js';
import type { LogFilter, LogLine, NodeLogLine } from '../../../api/observer.js';
import type { Home } from '../../registry/home.js';
import { LogFileReader } from '../../registry/node-log.js';

/** At first only the end of each file is read, at most this much. */
const FIRST_BYTES_MAX = 32 * 1024 * 1024;
const FOLLOW_INTERVAL_MS = 100;

/** All lines so far, oldest first. */
export function readLogs(
  home: Home,
  cluster: string,
  nodes: readonly string[],
  filter: LogFilter,
): readonly NodeLogLine[] {
  const files = nodes.flatMap((node) => {
    const path = home.nodeLogFile(cluster, node);
    const paths = hasOlderLines(home, path, filter) ? [rotatedOf(path), path] : [path];
    return paths.map((one) => new NodeLog(home, one, node, filter));
  });
  return inOrderOfTime(
    files.map((file) => [...file.next(), ...file.rest()]),
    filter.limit,
  );
}

/**
 * Like `readLogs`, then reports every new line until `signal` is aborted. `presentNodes` is called again and again. The files
 * of a removed node are deleted, so its last lines may be missing.
 */
export async function followLogs(
  home: Home,
  cluster: string,
  presentNodes: () => readonly string[],
  filter: LogFilter,
  onLine: (line: NodeLogLine) => void,
  signal: AbortSignal,
): Promise<void> {
  const known = new Map<string, NodeLog>();
  const logOf = (node: string): NodeLog => {
    const path = home.nodeLogFile(cluster, node);
    if (!known.has(node) && hasOlderLines(home, path, filter)) filter.onOmitted?.(node, rotatedOf(path));
    const log = known.get(node) ?? new NodeLog(home, path, node, filter);
    known.set(node, log);
    return log;
  };
  for (let { limit } = filter; !signal.aborted; limit = undefined) {
    const files = presentNodes().map(logOf);
    for (const line of inOrderOfTime(
      files.map((file) => file.next()),
      limit,
    ))
      onLine(line);
    // Unlike watching, polling detects replaced files and works on every file system.
    await pause(FOLLOW_INTERVAL_MS, signal);
  }
}

function rotatedOf(path: string): string {
  return `${path}.1`;
}

function hasOlderLines({ machine }: Home, path: string, { sinceMs = 0 }: LogFilter): boolean {
  return (machine.factsOf(rotatedOf(path))?.mtimeMs ?? -1) >= sinceMs;
}

class NodeLog {
  private readonly reader: LogFileReader;
  private lastTime = 0;

  constructor(
    home: Home,
    path: string,
    private readonly node: string,
    private readonly filter: LogFilter,
  ) {
    this.reader = new LogFileReader(home.machine, path, null, FIRST_BYTES_MAX);
    const current = home.machine.factsOf(path);
    if (current && current.size > FIRST_BYTES_MAX) filter.onOmitted?.(node, path);
  }

  next(): NodeLogLine[] {
    return this.reader.next().flatMap((line) => this.keep(line));
  }

  rest(): NodeLogLine[] {
    return this.reader.rest().flatMap((line) => this.keep(line));
  }

  private keep(line: LogLine): NodeLogLine[] {
    // A line without a time, such as part of a stack trace, belongs to the line before it.
    this.lastTime = line.time ?? this.lastTime;
    if (this.filter.sinceMs !== undefined && this.lastTime < this.filter.sinceMs) return [];
    if (this.filter.pattern !== undefined && !this.filter.pattern.test(line.raw)) return [];
    return [{ ...line, node: processName(this.node), sortTime: this.lastTime }];
  }
}

/** The last `limit` lines. The sort is stable, so the lines of each node stay in order. */
function inOrderOfTime(
  lists: readonly (readonly NodeLogLine[])[],
  limit = Number.POSITIVE_INFINITY,
): readonly NodeLogLine[] {
  const lines = lists.flat().sort((one, other) => one.sortTime - other.sortTime);
  return lines.slice(Math.max(0, lines.length - limit));
}
