/** Takes stacks through V8's stack trace API, and finds their places in the project's source files. */
import { existsSync, readFileSync } from 'node:fs';
import Module, { findSourceMap } from 'node:module';
import { dirname, isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { callbackName } from './callback-name.js';
import type { SourceFrame } from './protocol.js';
import { isInstalled, realPath } from './selection.js';

export type Stack = readonly NodeJS.CallSite[];
type Position = Omit<SourceFrame, 'function'>;

/** V8, Babel and Vite give such names to functions that have none. Their numbers change with the rest of the file. */
const MADE_UP_NAME = /^(<\w+>|_callee\d*\$?|__vi\w+__)?$/;
const ADAPTERS = dirname(fileURLToPath(import.meta.url));
/** By the position in the code that runs. Null stands for one outside the project. */
const frames = new Map<string, SourceFrame | null>();

/** Has Node.js keep the source maps of what it loads from now on. It leaves out those of installed packages. */
export function keepSourceMaps(): void {
  if (!process.sourceMapsEnabled) Module.setSourceMapsSupport?.(true);
}

export function takeStack(): Stack {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.prepareStackTrace = (_, sites) => sites;
  Error.stackTraceLimit = Number.POSITIVE_INFINITY;
  const stack: unknown = new Error().stack;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return Array.isArray(stack) ? stack : [];
}

export function projectFrames(stack: Stack): SourceFrame[] {
  return stack.flatMap((site) => {
    const key = `${site.getFileName()}:${site.getLineNumber()}:${site.getColumnNumber()}`;
    if (!frames.has(key)) frames.set(key, frameOf(site));
    return frames.get(key) ?? [];
  });
}

const pathOf = (name: string): string => (name.startsWith('file:') ? fileURLToPath(name) : name);
const isOwn = (file: string): boolean =>
  isAbsolute(file) && !isInstalled(file) && dirname(file) !== ADAPTERS && existsSync(file);

function frameOf(site: NodeJS.CallSite): SourceFrame | null {
  if (!isOwn(pathOf(site.getFileName() ?? ''))) return null;
  return projectFrame(sourceOf(site), site.getFunctionName() ?? '');
}

/** Returns null for a position outside the project. */
export function projectFrame(source: Position, functionName: string): SourceFrame | null {
  const [file, { line }] = [pathOf(source.file), source];
  if (!isOwn(file)) return null;
  const name = functionName.split('.').at(-1) ?? '';
  const isAnonymous = MADE_UP_NAME.test(name);
  return {
    file: realPath(file),
    line,
    function: isAnonymous ? callbackName(readFileSync(file, 'utf8'), line) : name,
  };
}

/** Runners and loaders that compile code either format stacks themselves, or give their source maps to Node.js. */
function sourceOf(site: NodeJS.CallSite): Position {
  const [file, line, column] = [
    site.getFileName() ?? '',
    site.getLineNumber() ?? 1,
    site.getColumnNumber() ?? 1,
  ];
  const text = String(Error.prepareStackTrace?.(new Error(), [site]));
  const [, shownFile, shownLine] = /[ (]((?:file:)?\/.*):(\d+):\d+\)?$/.exec(text) ?? [];
  if (shownFile && !text.includes(`${file}:${line}:${column}`))
    return { file: shownFile, line: Number(shownLine) };
  const entry = findSourceMap(file)?.findEntry(line - 1, column - 1);
  return entry && 'originalSource' in entry
    ? { file: entry.originalSource, line: entry.originalLine + 1 }
    : { file, line };
}
