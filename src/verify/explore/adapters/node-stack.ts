/** Takes stacks through V8's stack trace API, and finds their places in the project's source files. */
import { existsSync } from 'node:fs';
import Module, { findSourceMap } from 'node:module';
import { dirname, isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { SourceFrame } from './protocol.js';
import { isInstalled, realPath } from './selection.js';

export type Stack = readonly NodeJS.CallSite[];
type Position = Omit<SourceFrame, 'function'>;

const DEPTH_MAX = 60;
const ADAPTERS = dirname(fileURLToPath(import.meta.url));
/** By the position in the code that runs. Null stands for one outside the project. */
const positions = new Map<string, Position | null>();

/** Has Node.js keep the source maps of what it loads from now on. Newer versions can leave out those of installed packages. */
export function keepSourceMaps(): void {
  if (!process.sourceMapsEnabled)
    (Reflect.get(Module, 'setSourceMapsSupport') ?? process.setSourceMapsEnabled)?.(true);
}

export function takeStack(): Stack {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.prepareStackTrace = (_, sites) => sites;
  Error.stackTraceLimit = DEPTH_MAX;
  const stack: unknown = new Error().stack;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return Array.isArray(stack) ? stack : [];
}

export function projectFrames(stack: Stack): SourceFrame[] {
  return stack.flatMap((site) => {
    const key = `${site.getFileName()}:${site.getLineNumber()}:${site.getColumnNumber()}`;
    if (!positions.has(key)) positions.set(key, positionOf(site));
    const position = positions.get(key);
    return position ? { ...position, function: site.getFunctionName()?.split('.').at(-1) ?? '' } : [];
  });
}

const pathOf = (name: string): string => (name.startsWith('file:') ? fileURLToPath(name) : name);
const isOwn = (file: string): boolean =>
  isAbsolute(file) && !isInstalled(file) && dirname(file) !== ADAPTERS && existsSync(file);

function positionOf(site: NodeJS.CallSite): Position | null {
  if (!isOwn(pathOf(site.getFileName() ?? ''))) return null;
  const source = sourceOf(site);
  return isOwn(pathOf(source.file)) ? { file: realPath(pathOf(source.file)), line: source.line } : null;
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
