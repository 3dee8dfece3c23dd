/** Transformed code does what the original does, on the same lines. */
import { parse } from '@babel/parser';
import { expect, test } from 'vitest';
import { instrument } from '../../../../src/verify/explore/adapters/overlap/instrument.js';

const AsyncFunction = (async () => {}).constructor as FunctionConstructor;

async function resultOf(source: string): Promise<unknown> {
  const log: unknown[] = [];
  const bodies: Promise<unknown>[] = [];
  await AsyncFunction(
    'log',
    'test',
    source,
  )(
    (value: unknown) => log.push(value),
    (_: string, body: () => Promise<unknown>) => bodies.push(body()),
  );
  await Promise.all(bodies);
  return log;
}

test.each([
  ['lines without semicolons', 'async function f(x) {\nlog(1)\nawait log(x)\nreturn log(3) }\nawait f(2)'],
  [
    'the number of arguments, and a comma after the last',
    'const n = (...all) => all.length\nconst f = async () => [await n(), await n(1,), await n((2))]\nlog(await f())',
  ],
  [
    'this, super and optional calls',
    'class A { async m() { return 1 } }\nclass B extends A { #v = 2; async m() { return [await super.m(), await this.n?.(), await this.o()] } o() { return this.#v } }\nlog(await new B().m())',
  ],
  [
    'the order of promises',
    'async function f() { await 0; log(1); await Promise.resolve().then(() => log(3)); log(5) }\nconst p = f(); Promise.resolve().then(() => log(2)).then(() => log(4)); await p',
  ],
  ['await without a space', 'async function f() { return await(log(1)) + await[2][0] }\nlog(await f())'],
  [
    'the declarations of a test',
    "test('t', async () => {\n'use strict'\nconst { a, b: [c = 3] } = await { a: 1, b: [] }, d = 4 // first\nlet e\nawait log(twice(a))\nclass K { v = c }\nfunction twice(x) { return 2 * x + d }\nlog([new K().v, e]) // last\n})",
  ],
])('%s stay the same', async (_, source) => {
  const transformed = instrument(source, '/app/a.js') as string;
  expect(transformed).toContain('__conclaveOverlap');
  expect(await resultOf(transformed)).toEqual(await resultOf(source));
  expect(transformed.split('\n').length).toBe(source.split('\n').length + 2);
});

test('TypeScript stays TypeScript, with its lines', () => {
  const source = `import type { A } from './a';
    async function f<T>(x: T): Promise<T> { return (await g<T>(x)!) as T; }
    it.each([1])('t', async (n: number) => {
      let late!: string;
      const { a }: {
        a: A
      } = await f<{ a: A }>(n);
      type B = typeof a;
      const b: B = await f(n);
      marker();
    });`;
  const transformed = instrument(source, '/app/a.ts') as string;
  expect(() => parse(transformed, { sourceType: 'module', plugins: ['typescript'] })).not.toThrow();
  expect(transformed.split('\n')[9]).toContain('__statements.push(() => {marker();})');
});
