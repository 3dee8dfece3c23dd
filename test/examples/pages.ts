/** Reads the Markdown pages of the manual. Pages are named by their path from the root of the repository. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));

const CODE_BLOCK = /^ *```(\w*)\n(.*?)\n *```$/gms;

export interface CodeBlock {
  readonly language: string;
  readonly lines: readonly string[];
}

export function codeBlocksOf(page: string): CodeBlock[] {
  const blocks = readFileSync(join(ROOT, page), 'utf8').matchAll(CODE_BLOCK);
  return [...blocks].map(([, language = '', code = '']) => ({ language, lines: code.split('\n') }));
}

/** The page without its code blocks. */
export function proseOf(page: string): string {
  return readFileSync(join(ROOT, page), 'utf8').replace(CODE_BLOCK, '');
}
