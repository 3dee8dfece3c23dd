/**
 * Reads the scripts that are sent to two servers: `scripts/*.txt`, with one command per line.
 *
 *   # a title        starts a script: both servers are empty, and all connections are new
 *   GET "a\x00b"     a request, quoted as in redis-cli; its reply is compared
 *   2: GET a         the same on another connection (2 to 9)
 *   > GET a          a request without waiting: there is no reply, or it comes with the next one
 *   raw: *1\r\n      exactly these bytes, with escapes as in quoted text; waits for one reply or the end
 *   raw 2: PING\r\nPING\r\n    the same, but waits for two replies
 *   2: raw:          sends nothing, and waits for a reply
 */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { encodeRequest } from '../../../src/base/resp/encode-request.js';
import { splitArguments } from '../../../src/base/resp/split-arguments.js';

const FOLDER = fileURLToPath(new URL('scripts/', import.meta.url));
const LINE = /^(?<silent>> )?(?:(?<connection>[2-9]): )?(?:raw(?: (?<replies>\d+))?(?<raw>: ?))?(?<text>.*)$/;

interface ScriptLine {
  /** The line as in the file. */
  readonly source: string;
  /** 1 by default. */
  readonly connection: number;
  readonly bytes: Buffer;
  /** How many replies to wait for. */
  readonly replies: number;
}

export interface Script {
  readonly title: string;
  readonly lines: readonly ScriptLine[];
}

export interface Theme {
  readonly name: string;
  readonly scripts: readonly Script[];
}

/** All scripts, grouped and sorted by file. */
export function readThemes(): readonly Theme[] {
  return readdirSync(FOLDER)
    .sort()
    .map((file) => ({
      name: file.replace(/\.txt$/, ''),
      scripts: parseScripts(readFileSync(`${FOLDER}${file}`, 'utf8')),
    }));
}

/** Characters beyond ASCII are sent as UTF-8. Throws for an invalid line. */
function parseScripts(text: string): readonly Script[] {
  const scripts: { readonly title: string; readonly lines: ScriptLine[] }[] = [];
  for (const source of text.split('\n')) {
    if (source.trim() === '') continue;
    if (source.startsWith('#')) scripts.push({ title: source.replace(/^#+ */, ''), lines: [] });
    else scripts.at(-1)!.lines.push(parseLine(source));
  }
  return scripts;
}

export function parseLine(source: string): ScriptLine {
  const { connection = '1', silent, raw, replies = '1', text = '' } = LINE.exec(source)!.groups!;
  const binary = Buffer.from(text, 'utf8').toString('latin1');
  const words = splitArguments(raw === undefined ? binary : `"${binary}"`);
  if (words === null || words.length === 0) throw new Error(`invalid script line: ${source}`);
  const bytes = raw === undefined ? encodeRequest(words) : Buffer.from(words[0]!, 'latin1');
  return {
    source,
    connection: Number(connection),
    bytes: Buffer.from(bytes),
    replies: silent === undefined ? Number(replies) : 0,
  };
}
