/** A stored folder as the home of a test. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { findProgram } from '../../src/base/system/programs.js';
import { endpointFile } from '../../src/cluster/local/registry/endpoint-file.js';
import { freeBasePort, freePort } from '../cluster/local/free-ports.js';
import { Conclave } from '../commands/conclave.js';
import { filesIn, readJson, unpack } from './stored-folder.js';

/** Changes only what depends on the machine: the ports and the path of etcd. */
export async function storedHome(name: string): Promise<Conclave> {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  unpack(name, conclave.home.folder);
  const file = conclave.home.recordFile('default');
  if (!existsSync(file)) return conclave;
  const record = readJson(file);
  const base = await freeBasePort(record.members.length);
  for (const [at, member] of record.members.entries()) {
    Object.assign(member, { clientPort: base + at, peerPort: base + at + 100 });
    member.etcdPort &&= await freePort();
  }
  const endpoint = endpointFile(conclave.home, 'default');
  if (existsSync(endpoint))
    writeFileSync(endpoint, JSON.stringify({ ...readJson(endpoint), port: await freePort() }));
  record.etcdProgram &&= findProgram('etcd', process.env);
  writeFileSync(file, `${JSON.stringify(record, null, 2)}\n`);
  return conclave;
}

/** The absolute paths of the files that match; there must be one. */
export function filesLike({ home }: Conclave, pattern: RegExp): readonly [string, ...string[]] {
  const matching = filesIn(home.folder).filter((path) => pattern.test(path));
  const [first, ...others] = matching.map((path) => join(home.folder, path));
  if (first === undefined) throw new Error(`no file matches ${pattern}`);
  return [first, ...others];
}
