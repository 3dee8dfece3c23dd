/** Recognizes the versions of ioredis and node-redis that do not announce their commands, and so give no places. */
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { isOlder } from './selection.js';

const NODE_REDIS = { client: 'node-redis', versionMin: '5.12' };
const PACKAGES = new Map([
  ['ioredis', { client: 'ioredis', versionMin: '5.11' }],
  ['redis', NODE_REDIS],
  ['@redis/client', NODE_REDIS],
  ['@node-redis/client', NODE_REDIS],
]);

/** Returns the cause and the cure if the file belongs to such a client. */
export function oldClientWarning(file: string): string | undefined {
  const folder = /^\/(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0];
  if (!folder) return undefined;
  const { name, version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const known = PACKAGES.get(name);
  if (!known || !isOlder(version, known.versionMin)) return undefined;
  return (
    `Findings have no line for the requests of ${name} ${version} in ${relative('.', folder)}, because that version does not announce its commands. ` +
    `Upgrade to ${known.client} ${known.versionMin} or later. If another package brings this copy, upgrade that package, or set "overrides" in package.json.`
  );
}
