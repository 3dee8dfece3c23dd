/** Reads the log file of a node: one JSON object per line (pino), possibly mixed with plain text. */
import { StringDecoder } from 'node:string_decoder';
import { isObject, tryParseJson } from '../../../base/text/json.js';
import type { LogLevel, LogLine } from '../../api/observer.js';
import type { Files } from '../machine.js';

const STANDARD_FIELDS = new Set(['level', 'time', 'msg', 'pid', 'hostname', 'node']);
/** In pino's order, where they are numbered 10, 20 and so on. */
const LEVELS: readonly LogLevel[] = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'];

/** Never fails: a line that is not JSON becomes the message. */
export function parseLogLine(raw: string): LogLine {
  const parsed = parseObject(raw);
  const level = parsed === null ? null : parseLevel(parsed.level);
  if (parsed === null || typeof parsed.msg !== 'string' || level === null) {
    return { raw, time: null, level: null, message: raw, fields: {} };
  }
  const time = typeof parsed.time === 'string' ? Date.parse(parsed.time) : parsed.time;
  const fields = Object.fromEntries(Object.entries(parsed).filter(([name]) => !STANDARD_FIELDS.has(name)));
  return {
    raw,
    time: typeof time === 'number' && Number.isFinite(time) ? time : null,
    level,
    message: parsed.msg,
    fields,
  };
}

/** The last fatal message, which says why the node exited; null if none was logged. */
export function findFatal(lines: readonly LogLine[]): { code: string; message: string } | null {
  for (const line of lines.toReversed()) {
    const { code } = line.fields;
    if (line.level === 'fatal')
      return { code: typeof code === 'string' ? code : 'FATAL', message: line.message };
  }
  return null;
}

/** Reads a log file incrementally as it grows. A missing file counts as empty. */
export class LogFileReader {
  private unfinished = '';
  private readonly decoder = new StringDecoder('utf8');

  /** `offset`: the first byte to read; null: start at most `bytesMax` bytes before the end. */
  constructor(
    private readonly files: Files,
    private readonly path: string,
    private offset: number | null,
    private readonly bytesMax: number,
  ) {}

  /** The lines completed since the last call. */
  next(): readonly LogLine[] {
    const { text, cut } = this.readNew();
    const pieces = (this.unfinished + text).split('\n');
    this.unfinished = pieces.pop() ?? '';
    return pieces
      .slice(cut ? 1 : 0)
      .filter((line) => line !== '')
      .map(parseLogLine);
  }

  /** An unfinished last line, as a crash may leave it. */
  rest(): readonly LogLine[] {
    return this.unfinished === '' ? [] : [parseLogLine(this.unfinished)];
  }

  /** `cut`: the text starts in the middle of the file, probably in the middle of a line. */
  private readNew(): { text: string; cut: boolean } {
    const size = this.files.factsOf(this.path)?.size;
    if (size === undefined) return { text: '', cut: false };
    // A file that became shorter was replaced, so read it from the start.
    const start =
      this.offset !== null && this.offset <= size ? this.offset : Math.max(0, size - this.bytesMax);
    const cut = this.offset === null && start > 0;
    const bytes = this.files.readBytes(this.path, start) ?? Buffer.alloc(0);
    this.offset = start + bytes.length;
    return { text: this.decoder.write(bytes), cut };
  }
}

function parseObject(raw: string): Record<string, unknown> | null {
  if (!raw.startsWith('{')) return null;
  const parsed = tryParseJson(raw);
  return isObject(parsed) ? parsed : null;
}

/** pino writes a name or a number. */
function parseLevel(level: unknown): LogLevel | null {
  if (typeof level === 'number') return LEVELS[Math.min(LEVELS.length, Math.floor(level / 10)) - 1] ?? null;
  return LEVELS.find((name) => name === level) ?? null;
}
