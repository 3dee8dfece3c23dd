/**
 * Wireit skips a script whose fingerprint is the one that it has stored, and no setting turns that off. So the stored fingerprints are
 * deleted before it starts, and again after a run of `explore`, which may have been partial. Its cache stays.
 */
import { appendFileSync, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';

interface Script {
  readonly dependencies?: readonly (string | { readonly script: string })[];
}

const listIn = (runFolder: string): string => join(runFolder, 'wireit');

/** Call this when Wireit starts in a package. `runFolder` gets a list for `cleanUpWireit`, and is null if the run is whole. */
export function prepareWireit(packageFolder: string, runFolder: string | null): void {
  const packages = new Set([packageFolder]);
  for (const folder of packages) {
    if (runFolder !== null) appendFileSync(listIn(runFolder), `${folder}\0`);
    deleteFingerprints(folder);
    for (const other of dependenciesOf(folder)) packages.add(other);
  }
}

/** The explorer calls this after a run, since it may have killed Wireit. */
export function cleanUpWireit(runFolder: string): void {
  if (!existsSync(listIn(runFolder))) return;
  for (const folder of readFileSync(listIn(runFolder), 'utf8').split('\0').slice(0, -1))
    deleteFingerprints(folder);
}

function deleteFingerprints(packageFolder: string): void {
  const data = join(packageFolder, '.wireit');
  for (const script of existsSync(data) ? readdirSync(data, { withFileTypes: true }) : [])
    if (script.isDirectory()) rmSync(join(data, script.name, 'fingerprint'), { force: true });
}

/** The folders of the packages that dependencies such as `../core:test` name. */
function dependenciesOf(folder: string): string[] {
  try {
    return Object.values<Script>(JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).wireit ?? {})
      .flatMap(({ dependencies = [] }) => dependencies)
      .flatMap((one) => /^\.[^:]*/.exec(typeof one === 'string' ? one : one.script) ?? [])
      .map((path) => resolve(folder, path));
  } catch {
    // Wireit reports a wrong configuration itself.
    return [];
  }
}
