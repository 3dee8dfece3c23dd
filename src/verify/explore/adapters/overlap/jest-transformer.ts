/** A transformer for Jest that hands the transformed source to the project's own transformer, if that has one for the file. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import Module, { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import type { TransformRule } from './jest-config.js';
import { instrumented, isProjectSource, overlapBundle, withoutTypeCheck } from './project-source.js';
import { installOverlapRuntime } from './runtime.js';

type Output = string | { readonly code: string };
type Step<Result> = (source: string, file: string, options: { configString?: string }) => Result;

interface Transformer {
  createTransformer?(options: object): Transformer | Promise<Transformer>;
  getCacheKey?: Step<string>;
  getCacheKeyAsync?: Step<Promise<string>>;
  process?: Step<Output>;
  processAsync?: Step<Promise<Output>>;
}

const CHECKS_TYPES = /\/(ts-jest|jest-preset-angular)\//;
const INLINE_MAP = /(?<=\/\/# sourceMappingURL=data:application\/json;(?:charset=utf-8;)?base64,)\S+(?=\s*$)/;
/** It keeps the entries in Jest's cache apart from those of plain runs, and of other versions of conclave. */
const SALT = createHash('sha1')
  .update(readFileSync(overlapBundle('instrument.cjs')))
  .update(readFileSync(overlapBundle('jest-transformer.cjs')))
  .update(process.version)
  .digest('hex');

/**
 * ts-jest reads a new file from this map instead of its argument, and Jest's own map must keep the originals. Jest creates a
 * transformer for each test file, but ts-jest keeps the first map that it gets, so a process has only one.
 */
const cacheFS = new Map<string, string>();

/** Without a transformer, newer versions of Jest have Node.js strip the types. */
const NO_TRANSFORMER: Transformer = {
  process(source, file) {
    return { code: /\.[cm]?ts$/.test(file) ? Module.stripTypeScriptTypes(source) : source };
  },
};

function load([, path, options]: TransformRule): Transformer | Promise<Transformer> {
  const create = (exported: Transformer & { default?: Transformer }): Transformer | Promise<Transformer> => {
    const transformer = exported.default ?? exported;
    return transformer.createTransformer?.(options) ?? transformer;
  };
  try {
    return create(createRequire(import.meta.url)(path));
  } catch (error) {
    if (!/^ERR_REQUIRE_(ESM|ASYNC_MODULE)$/.test(Object(error).code)) throw error;
    return import(pathToFileURL(path).href).then(create);
  }
}

/** Takes the line of `withoutTypeCheck` out of the source map. Its positions are relative, so a first step of one line back moves all. */
function withOriginalLines(output: Output): Output {
  const code = (typeof output === 'string' ? output : output.code).replace(INLINE_MAP, (encoded) => {
    const map = JSON.parse(Buffer.from(encoded, 'base64').toString());
    map.mappings = `AADA${/^[^;]/.test(map.mappings) ? ',' : ''}${map.mappings}`;
    return Buffer.from(JSON.stringify(map)).toString('base64');
  });
  return { code };
}

function combine(rules: readonly TransformRule[], transformers: readonly Transformer[]): Transformer {
  const delegateOf = (file: string, given: { configString?: string }) => {
    const at = rules.findIndex(([pattern]) => new RegExp(pattern).test(file));
    const [, path = '', transformerConfig = {}] = rules[at] ?? [];
    // Jest adds the counters for coverage afterwards.
    const options = { ...given, cacheFS, transformerConfig, instrument: false };
    return { own: transformers[at] ?? NO_TRANSFORMER, options, checksTypes: CHECKS_TYPES.test(path) };
  };
  const prepare = (source: string, file: string, given: object) => {
    const { checksTypes, own, options } = delegateOf(file, given);
    const code = instrumented(source, file);
    if (code === null || !checksTypes)
      return { own, options, code: code ?? source, finish: (output: Output): Output => output };
    const unchecked = withoutTypeCheck(code);
    cacheFS.set(file, unchecked);
    return { own, options, code: unchecked, finish: withOriginalLines };
  };
  const keyOf = (source: string, file: string, options: object, ownKey: string | undefined): string =>
    createHash('sha1')
      .update(JSON.stringify([SALT, source, file, isProjectSource(file), options, ownKey], withoutCopies))
      .digest('hex');
  return {
    getCacheKey(source, file, given) {
      const { own, options } = delegateOf(file, given);
      return keyOf(source, file, given, own.getCacheKey?.(source, file, options));
    },
    async getCacheKeyAsync(source, file, given) {
      const { own, options } = delegateOf(file, given);
      const ownKey = await (own.getCacheKeyAsync?.(source, file, options) ??
        own.getCacheKey?.(source, file, options));
      return keyOf(source, file, given, ownKey);
    },
    process(source, file, given) {
      const { code, finish, options, own } = prepare(source, file, given);
      if (!own.process) throw new Error(`The transformer for ${file} has no "process" function.`);
      return finish(own.process(code, file, options));
    },
    async processAsync(source, file, given) {
      const { code, finish, options, own } = prepare(source, file, given);
      return finish(await ((own.processAsync ?? own.process) as Step<Output>).call(own, code, file, options));
    },
  };
}

/** `configString` already has the whole configuration. */
const withoutCopies = (key: string, value: unknown): unknown =>
  key === 'config' || key === 'transformerConfig' ? undefined : value;

/** Older versions of Jest do not wait for a promise, so there is one only if a transformer of the project needs it. */
export function createTransformer({
  rules,
}: {
  rules: readonly TransformRule[];
}): Transformer | Promise<Transformer> {
  Reflect.set(globalThis, Symbol.for('conclave.overlap.install'), installOverlapRuntime);
  const loaded = rules.map(load);
  return loaded.some((one) => one instanceof Promise)
    ? Promise.all(loaded).then((transformers) => combine(rules, transformers))
    : combine(rules, loaded as Transformer[]);
}
