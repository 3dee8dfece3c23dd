/** Bundles and runs a TypeScript program from this folder. */
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';

/** @param {string} input the path of the program */
export async function runTypeScript(input) {
  const bundle = await rolldown({ input, platform: 'node', external: /^[^./]/ });
  const name = basename(input, '.ts');
  // As deep below the project root as the source, so that relative paths stay valid. Not in node_modules, which may be a link.
  const output = fileURLToPath(new URL(`../dist/scripts/${name}.js`, import.meta.url));
  await bundle.write({ file: output, format: 'esm', codeSplitting: false });
  await bundle.close();
  await import(output);
}
