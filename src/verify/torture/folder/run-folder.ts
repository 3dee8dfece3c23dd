/** The folder of one run. Its files grow while the run lasts, so that they survive a crash of the program. */
import { appendFile, mkdir, readdir, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { explainFileError, systemErrorCode, UserError } from '../../../base/errors/user-error.js';
import { makeFolder } from '../../../base/system/make-folder.js';
import { replaceFile } from '../../../base/system/replace-file.js';
import type { NodeLogLine } from '../../../cluster/api/observer.js';
import type { Mode } from '../../../cluster/api/status.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { Finding, RecordedRun, TortureRun } from '../run.js';

export const RESULT_FILE = 'result.json';
export const HISTORY_FILE = 'history.ndjson';
export const FAULTS_FILE = 'faults.ndjson';
export const EVENTS_FILE = 'events.ndjson';
/** Only runs with clients of locks have it. */
export const COORDINATION_FILE = 'coordination.ndjson';
export const TIMELINE_FILE = 'timeline.html';
const LOGS_FOLDER = 'logs';
/** A link to the newest run. */
export const LATEST = 'latest';

type LineFile = typeof HISTORY_FILE | typeof FAULTS_FILE | typeof EVENTS_FILE | typeof COORDINATION_FILE;

/** The content of `result.json`, or at least this. */
export interface SavedResult
  extends Pick<
      TortureRun,
      'verdict' | 'reason' | 'engine' | 'nodes' | 'sharding' | keyof Mode | 'seed' | 'startedAt' | 'leaders'
    >,
    Pick<RecordedRun, 'incomplete' | 'zoneDelay' | 'zones'> {
  readonly findings: ReadonlyArray<{ readonly type: Finding['type'] }>;
  /** Null: the run has not come this far. */
  readonly healedMs: number | null;
  readonly endedMs: number | null;
}

export class RunFolder {
  private waiting = new Map<LineFile, string[]>();

  private constructor(readonly path: string) {}

  /** Creates a folder in `parent`, named after the time. Throws a `UserError` if that is not possible. */
  static async create(parent: string, now: Date): Promise<RunFolder> {
    return withReason(parent, async () => {
      const path = await createRunFolder(parent, now);
      for (const file of [HISTORY_FILE, FAULTS_FILE, EVENTS_FILE]) await writeFile(join(path, file), '');
      return new RunFolder(path);
    });
  }

  /** The folder of an earlier run. */
  static open(path: string): RunFolder {
    return new RunFolder(path);
  }

  /** Adds a line, which `flush` writes. */
  add(file: LineFile, value: unknown): void {
    const lines = this.waiting.get(file) ?? [];
    lines.push(`${JSON.stringify(value)}\n`);
    this.waiting.set(file, lines);
  }

  /** Not to be called again before it has returned. Throws a `UserError`, for example if the disk is full. */
  async flush(): Promise<void> {
    const { waiting } = this;
    this.waiting = new Map();
    await withReason(this.path, async () => {
      for (const [file, lines] of waiting) await appendFile(join(this.path, file), lines.join(''));
    });
  }

  async writeResult(result: SavedResult): Promise<void> {
    await this.write(
      RESULT_FILE,
      `${JSON.stringify({ version: FORMATS.run.version, ...result }, null, 2)}\n`,
    );
  }

  /** Replaces the file as a whole. */
  async write(file: typeof RESULT_FILE | typeof TIMELINE_FILE, text: string): Promise<void> {
    const path = join(this.path, file);
    await withReason(this.path, async () => replaceFile(path, text, { mode: 0o666, suffix: 'new' }));
  }

  async writeLogs(lines: readonly NodeLogLine[]): Promise<void> {
    const texts = new Map<string, string[]>(lines.map(({ node }) => [node, []]));
    for (const { node, raw } of lines) texts.get(node)?.push(`${raw}\n`);
    await withReason(this.path, async () => {
      await mkdir(join(this.path, LOGS_FOLDER));
      for (const [node, text] of texts) {
        await writeFile(join(this.path, LOGS_FOLDER, `${node}.log`), text.join(''));
      }
    });
  }

  async remove(): Promise<void> {
    await withReason(this.path, () => rm(this.path, { recursive: true, force: true }));
  }
}

/** Creates an empty folder in `parent`, named after the time, and makes it the latest. Returns its path. */
export async function createRunFolder(parent: string, now: Date): Promise<string> {
  makeFolder(parent, 0o777);
  const path = join(parent, await createUnused(parent, now.toISOString().slice(0, 19).replaceAll(':', '-')));
  await linkLatest(path);
  return path;
}

/** Two runs may begin in the same second. */
async function createUnused(parent: string, name: string): Promise<string> {
  const taken = await readdir(parent);
  for (let number = 1; ; number += 1) {
    const numbered = number === 1 ? name : `${name}-${number}`;
    if (taken.includes(numbered)) continue;
    try {
      await mkdir(join(parent, numbered));
      return numbered;
    } catch (error) {
      if (systemErrorCode(error) !== 'EEXIST') throw error;
    }
  }
}

async function linkLatest(path: string): Promise<void> {
  const draft = `${path}.link`;
  try {
    await symlink(basename(path), draft);
    await rename(draft, join(dirname(path), LATEST));
  } catch {
    // Not every file system has links, and the run does not need this one.
    await rm(draft, { force: true });
  }
}

/** Explains a failure to write the report of `command`. */
export async function withReason<T>(path: string, work: () => Promise<T>, command = 'torture'): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (systemErrorCode(error) === null && !(error instanceof UserError)) throw error;
    const explained = explainFileError(error, path);
    const { code, message } =
      explained instanceof UserError
        ? explained
        : { code: 'REPORT_FAILED', message: `Cannot write ${path}: ${String(error)}.` };
    throw new UserError(code, message, `Choose another folder: conclave ${command} --output FOLDER`);
  }
}
