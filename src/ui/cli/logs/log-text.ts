/** Formats log lines: time, node, level, message and other fields. */

import { errorMessage, usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { timeOfDay } from '../../../base/system/date-time.js';
import type { Paint, Style } from '../../../base/text/paint.js';
import { visible } from '../../../base/text/printable.js';
import type { LogLevel, NodeLogLine } from '../../../cluster/api/observer.js';

const COLOURS: Readonly<Record<LogLevel, Style>> = {
  fatal: 'red',
  error: 'red',
  warn: 'yellow',
  info: 'green',
  debug: 'dim',
  trace: 'dim',
};

/** Throws a usage error if the pattern is invalid. */
export function parsePattern(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch (error) {
    throw usageError('BAD_PATTERN', `${quoted(text)} is not a regular expression: ${errorMessage(error)}.`);
  }
}

/** Without a line break. Lines that the logger did not write are shown unchanged after the name of the node. */
export function formatLogLine(line: NodeLogLine, paint: Paint): string {
  const node = paint('cyan', line.node);
  if (line.level === null) return `${node}  ${visible(line.raw)}`;
  const time = line.time === null ? '-' : timeOfDay(line.time);
  const fields = Object.entries(line.fields).map(([key, value]) =>
    paint('dim', visible(`${key}=${formatValue(value)}`)),
  );
  return [
    paint('dim', time),
    node,
    paint(COLOURS[line.level], line.level.toUpperCase().padEnd(5)),
    visible(line.message),
    ...fields,
  ].join('  ');
}

function formatValue(value: unknown): string {
  return typeof value === 'string' && !/[\s"=]/.test(value) ? value : JSON.stringify(value);
}
