/** How Vitest and its adapter find each other. */
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';

/** Imports an entry point of the user's Vitest, which need not be found from where conclave is installed. */
export function importVitest(manifest: string, entry: string) {
  let target = JSON.parse(readFileSync(manifest, 'utf8')).exports[entry];
  while (typeof target !== 'string') target = target.import ?? target.default;
  return import(new URL(target, pathToFileURL(manifest)).href);
}

/** The address by which Vitest loads a built adapter. It leaves a `data:` URL to Node.js, while Vite may refuse a file outside the project. */
export function vitestAddress(file: string): string {
  const source = `export { default } from ${JSON.stringify(new URL(file, import.meta.url))};`;
  return `data:text/javascript;base64,${Buffer.from(source).toString('base64')}`;
}
