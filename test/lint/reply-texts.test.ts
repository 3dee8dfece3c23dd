/**
 * Replies have one byte per character, so a node would send any other character as a wrong one. All texts in the modules that
 * answer clients are ASCII, unless they are encoded or only compared.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseSync } from 'oxc-parser';
import { expect, test } from 'vitest';

const source = resolve(import.meta.dirname, '../../src');
const MODULES = [
  'protocols/consensus',
  'server/node',
  'protocols/paxos',
  'protocols/raft',
  'server/replica',
  'base/resp/catalog',
  'server/store',
];
const FOREIGN = /[^\n -~]/;

interface SyntaxNode {
  readonly type: string;
  readonly start: number;
  readonly key?: { readonly name?: string };
  /** Of a text, as it is written. */
  readonly raw?: string;
}

/** The texts that could be sent and have other characters than ASCII. */
function foreignTexts(path: string, text: string): readonly string[] {
  // Parsing takes long, and few files have such a character at all.
  if (!FOREIGN.test(text)) return [];
  const found: string[] = [];
  const visit = (node: unknown): void => {
    if (typeof node !== 'object' || node === null) return;
    const { key, raw, start, type } = node as SyntaxNode;
    const isEncoded = type === 'CallExpression' && text.startsWith('Buffer.from(', start);
    // The syntax of a command is parsed, and never sent.
    if (isEncoded || type === 'BinaryExpression' || (type === 'Property' && key?.name === 'syntax')) return;
    if (FOREIGN.test(raw ?? '')) found.push(`${path}: ${raw}`);
    for (const part of Object.values(node)) visit(part);
  };
  visit(parseSync(path, text).program);
  return found;
}

test('a text that a node could send is ASCII', () => {
  const files = MODULES.flatMap((module) =>
    readdirSync(join(source, module), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts'))
      .map((name) => join(source, module, name)),
  );
  expect(files.length).toBeGreaterThan(100);
  expect(files.flatMap((file) => foreignTexts(file, readFileSync(file, 'utf8')))).toEqual([]);
});

test.each([
  ["const help = ['ADD node …'];", 1],
  ['const help = `ADD $' + '{node} …`;', 1],
  ["const encoded = Buffer.from('…').toString('latin1');", 0],
  ["if (word === '…') stop(); // …", 0],
  ["const command = { syntax: 'key …', summary: 'sets a key …' };", 1],
])('%s', (text, count) => {
  expect(foreignTexts('a.ts', text)).toHaveLength(count);
});
