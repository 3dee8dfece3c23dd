/** Programs that were written for the latest release keep working, or the changelog has their upgrade step. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Command } from '@oclif/core';
import { describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../temporary-folder.js';
import { LISTED_BREAKS } from './breaks.js';
import { commandFacts, commandsOf, projectKeyFacts, sourceTexts } from './command-facts.js';
import { breaks, recorded } from './facts.js';
import { fieldFacts } from './output-facts.js';
import { typeFacts } from './type-facts.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const commands = await commandsOf(ROOT);

test('every released command, argument and flag exists', () => {
  expect(breaks(recorded('commands'), commandFacts(commands))).toEqual([]);
});

test('every released error code is still used', () => {
  const words = sourceTexts(ROOT).flatMap((text) => text.match(/(?<=')[A-Z_]+(?=')/g) ?? []);
  expect(breaks(recorded('error-codes'), words)).toEqual([]);
});

test("every released key of a project's file exists", () => {
  expect(breaks(recorded('project-keys'), projectKeyFacts(ROOT))).toEqual([]);
});

test('every released type has its shape', () => {
  const released = recorded('types');
  expect(
    breaks(
      released,
      typeFacts(ROOT, (name) => released.includes(name)),
    ),
  ).toEqual([]);
});

test.each(LISTED_BREAKS)('the changelog of the next release has the step "$step"', ({ step }) => {
  const [, newest] = readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8').split(/^## /m);
  expect(newest).toContain(`- **${step}`);
});

describe('the comparison', () => {
  test('allows a new flag and a renamed one with an alias, but no removed or required flag', () => {
    const get = commands.find(({ id }) => id === 'get') as Command.Loadable;
    const { at, ...others } = get.flags;
    const withFlags = (flags: object): readonly string[] =>
      breaks(commandFacts([get]), commandFacts([{ ...get, flags: { ...others, ...flags } }]));
    expect(withFlags({ at, via: at })).toEqual([]);
    expect(withFlags({ via: { ...at, aliases: ['at'] } })).toEqual([]);
    expect(withFlags({})).toContain('gone: get --at');
    expect(withFlags({ at: { ...at, required: true } })).toEqual(['new: get requires --at']);
  });

  test('allows a new JSON field, but no other type', () => {
    const found = breaks(fieldFacts('', [{ term: 1 }]), fieldFacts('', [{ term: '1', lag: 0 }]));
    expect(found).toEqual(['gone: [].term is number']);
  });

  test('allows types to grow, but not to need more or promise less', () => {
    const factsOf = (declarations: string): readonly string[] => {
      const folder = temporaryFolder();
      writeFileSync(join(folder, 'package.json'), '{ "exports": { ".": "./index.js" } }');
      writeFileSync(join(folder, 'index.d.ts'), declarations);
      return typeFacts(folder, (name) => name === 'conclave:f');
    };
    const released = factsOf('export function f(o: { a: string }): { b: number; c: string };');
    const grown =
      'export interface O { a: string | number; z?: 1 } export function f(o: O, p?: 1): { b: number; c: string; d: 1 };';
    expect(breaks(released, factsOf(grown))).toEqual([]);
    expect(
      breaks(released, factsOf('export function f(o: { a: string; z: 1 }, p: 1): { b?: number };')),
    ).toEqual([
      'gone: value f().c',
      'gone: value f().c is string',
      'new: value f(1) requires z',
      'new: value f() requires argument 2',
      'new: value f().b requires handling undefined',
    ]);
  });
});
