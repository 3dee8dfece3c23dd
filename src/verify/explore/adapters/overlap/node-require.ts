/**
 * The hooks of `module.register` see a CommonJS file only if the file that requires it has got its source from them. Such a file has a
 * reduced `require`, without a cache and without the substitute for node:test. So it uses that one only to load a file of the project.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { isProjectSource } from './project-source.js';

const KEY = 'conclave.overlap.require';
/** These compile CommonJS in the ordinary `require`, which a source from a hook would bypass. */
const COMPILER = /\b(tsx|ts-node|jiti|register)\b/;
/** The reduced `require` cannot load an ES module, and a failed attempt spoils one that has imports. */
const MODULE_SYNTAX = /(?:^|;|\*\/)\s*(?:import(?:\s+[\w$]|\s*[{*'"])|export(?:\s+\w|\s*[{*]))/m;
const STRICT = /^(?:\s|\/\/.*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*(['"])use strict\1/;

/** `flags` are those with which Node.js has started. */
export function isTakenByHook(file: string, flags: string): boolean {
  if (file.endsWith('.cjs')) return true;
  const canStripTypes = Boolean(Reflect.get(process.features, 'typescript'));
  return !COMPILER.test(flags) && (file.endsWith('.js') || (canStripTypes && /\.c?ts$/.test(file)));
}

export function withFullRequire(source: string): string {
  const code = source.replace(/^#!/, '//');
  const directive = STRICT.test(code) ? "'use strict';" : '';
  return `${directive}require = globalThis[Symbol.for('${KEY}')](require, module);${code}`;
}

export function provideFullRequire(flags: string): void {
  const started = new Set<string>();
  const complete = (reduced: NodeJS.Require, { filename }: NodeJS.Module): NodeJS.Require => {
    started.add(filename);
    const ordinary = createRequire(filename);
    const full = (name: string): unknown => {
      const file = ordinary.resolve(name);
      const known = ordinary.cache[file];
      // The files require each other.
      if (started.has(file) && known?.loaded === false) return known.exports;
      const isNew = !started.has(file) && !known?.loaded;
      if (!isNew || !isProjectSource(file) || !isTakenByHook(file, flags)) return ordinary(name);
      if (MODULE_SYNTAX.test(readFileSync(file, 'utf8'))) return ordinary(name);
      try {
        return reduced(name);
      } catch (error) {
        if (started.has(file)) throw error;
        // The file is an ES module without imports and exports.
        return ordinary(name);
      }
    };
    return Object.assign(full, ordinary, { main: reduced.main }) as NodeJS.Require;
  };
  Reflect.set(globalThis, Symbol.for(KEY), complete);
}
