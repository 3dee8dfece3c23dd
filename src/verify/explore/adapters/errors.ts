/** What the JavaScript adapters say about an error. It may come from another context or be a copy, so `instanceof` does not tell its kind. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { inspect, stripVTControlCharacters } from 'node:util';
import { projectFrame } from './node-stack.js';
import type { SourceFrame } from './protocol.js';

/** The classes of node:assert, Chai, should, Vitest, Jest and Sinon. Jest uses `ErrorWithStack` for `expect.assertions`. */
const ASSERTION_CLASS =
  /^(AssertionError|JestAssertionError|JestExtendError|ErrorWithStack|AssertError|ExpectationError)$/;
/** These libraries also fail with a plain `Error`, so the frame that has created it tells. */
const ASSERTION_LIBRARY = /\/node_modules\/(expect|expect\.js|@vitest\/(expect|snapshot)|supertest)\//;
/** The language itself throws these at a mistake in the code. */
const CRASH_CLASS = /^(TypeError|ReferenceError|RangeError|SyntaxError)$/;
/** Only a frame with a file matches, so built-in functions and the modules of Node.js are ignored. */
const FRAME =
  /^\s+at (?:async )?(?:(?:new )?(.*?)(?: \[as .*\])? \()?((?:file:)?[^\s:][^:\n]*):(\d+):(\d+)\)?$/gm;

export function isAssertion(error: unknown): boolean {
  const { name, constructor: type, matcherResult, diff, stack } = Object(error);
  if (ASSERTION_CLASS.test(name) || ASSERTION_CLASS.test(type?.name)) return true;
  // Jest and Vitest attach these to the failures of snapshots and of custom matchers.
  if (matcherResult !== undefined || typeof diff === 'string') return true;
  const origin = /^\s+at .*/m.exec(String(stack))?.[0] ?? '';
  return name === 'Error' && ASSERTION_LIBRARY.test(origin);
}

/** Returns the project's frames of an error that its own code has caused by mistake. For any other error, the list is empty. */
export function crashedAt(error: unknown): readonly SourceFrame[] {
  const { name } = Object(error);
  if (!CRASH_CLASS.test(name)) return [];
  const sites = sitesOf(error);
  const frames = sites.map(frameOf);
  const [top] = frames;
  if (!top) return [];
  const source = readFileSync(top.file, 'utf8').split('\n')[top.line - 1] ?? '';
  const isOnPurpose = source.includes(`${name}(`) || source.startsWith('new ', Number(sites[0]?.[4]) - 1);
  return isOnPurpose ? [] : frames.flatMap((frame) => frame ?? []);
}

/** Returns the file of the project that has created the error, if there is one. By default, that is the file which has called the adapter. */
export function creatorOf(error: unknown = new Error()): string | undefined {
  for (const site of sitesOf(error)) {
    const frame = frameOf(site);
    if (frame !== null) return frame.file;
  }
  return undefined;
}

function sitesOf(error: unknown): readonly RegExpExecArray[] {
  const { message, stack } = Object(error);
  // The message may quote the stack of another error.
  return [...String(stack).replace(message, '').matchAll(FRAME)];
}

function frameOf([, inside = '', file = '', line]: RegExpExecArray): SourceFrame | null {
  // Mocha makes the paths relative.
  return projectFrame({ file: file.startsWith('file:') ? file : resolve(file), line: Number(line) }, inside);
}

/** The error and each of its causes, on a line of its own. */
export function describeError(error: unknown): string {
  const chain = new Set([error]);
  for (const one of chain) if (Object(one).cause) chain.add(Object(one).cause);
  return stripVTControlCharacters([...chain].map(lineOf).join('\n'));
}

function lineOf(error: unknown): string {
  const { name = 'Error', message, constructor: type } = Object(error);
  if (typeof message !== 'string') return `Error: ${typeof error === 'string' ? error : inspect(error)}`;
  return `${name === 'Error' && type?.name && type.name !== 'Object' ? type.name : name}: ${message}`;
}
