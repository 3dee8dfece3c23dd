/** Collects the licences of the packages whose code is in the bundles, since they require to be passed on with it. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** yoga-layout comes without its licence file. Its sources name the same licence and copyright holder as React's file. */
const SAME_LICENSE = { 'yoga-layout': 'react' };
/** The licence file of this package does not name the authors of what it has compiled. Their notices are in `notices/`. */
const ADDITIONS = { 'wasmoon-lua5.1': ['lua', 'emscripten', 'musl'] };

/** The text of dist/LICENSES.txt: each licence, below the packages that it is for. `modules`: files that were bundled. */
export function licensesOf(modules) {
  const folders = modules.flatMap((file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []);
  const packages = new Map();
  for (const folder of [...new Set(folders)].sort()) {
    const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    const own = licenseIn(join(dirname(folder), SAME_LICENSE[name] ?? basename(folder)));
    const text = [own, ...(ADDITIONS[name] ?? []).map(notice)].join('\n\n');
    packages.set(text, [...(packages.get(text) ?? []), `${name} ${version} (${license})`]);
  }
  const parts = [...packages].map(([text, names]) => `${names.join('\n')}\n\n${text}\n`);
  return parts.join(`\n${'-'.repeat(80)}\n\n`);
}

function notice(name) {
  return readFileSync(new URL(`notices/${name}.txt`, import.meta.url), 'utf8').trim();
}

function licenseIn(folder) {
  const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice)/i.test(file));
  if (files.length === 0) throw new Error(`${folder} is bundled, but has no licence file to pass on.`);
  return files.map((file) => readFileSync(join(folder, file), 'utf8').trim()).join('\n\n');
}
