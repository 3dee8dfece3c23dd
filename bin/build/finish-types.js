/**
 * Gives each library an entry in dist/types for `import` and one for `require`. Deletes the declarations that no public one refers
 * to: the compiler writes one for every source file.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseSync } from 'oxc-parser';
import { LIBRARIES } from './libraries.js';

const types = fileURLToPath(new URL('../../dist/types', import.meta.url));
const needed = new Set();
for (const [name, source] of Object.entries(LIBRARIES)) {
  for (const entry of [`${name}.d.mts`, `${name}.d.cts`]) {
    writeFileSync(join(types, entry), `export * from '${source.replace(/^src(.*)ts$/, '.$1js')}';\n`);
    needed.add(join(types, entry));
  }
}
for (const file of needed) {
  const { staticExports, staticImports } = parseSync(file, readFileSync(file, 'utf8')).module;
  const names = [
    ...staticImports.map((one) => one.moduleRequest.value),
    ...staticExports.flatMap((one) => one.entries.map((entry) => entry.moduleRequest?.value ?? '')),
  ];
  for (const name of names.filter((one) => one.startsWith('.'))) {
    needed.add(join(dirname(file), name.replace(/\.js$/, '.d.ts')));
  }
}

for (const entry of readdirSync(types, { recursive: true, withFileTypes: true })) {
  const file = join(entry.parentPath, entry.name);
  if (entry.isFile() && !needed.has(file)) rmSync(file);
}
// Both kinds of entries can import the declarations of CommonJS modules.
writeFileSync(join(types, 'package.json'), '{ "type": "commonjs" }\n');
