/** A stored folder as the home of a test. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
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
  if (existsSync(conclave.home.recordFile('default'))) await adaptToMachine(conclave, 'default');
  return conclave;
}

interface StoredProject {
  readonly conclave: Conclave;
  readonly folder: string;
  readonly cluster: string;
}

/** The name of a project's cluster follows from its path, so this gives it the name that the release would have chosen here. */
export async function storedProject(name: string): Promise<StoredProject> {
  const conclave = await storedHome(name);
  const clusters = join(conclave.home.folder, 'clusters');
  const [stored = ''] = readdirSync(clusters).filter((one) => existsSync(conclave.home.recordFile(one)));
  const storedFolder: string = readJson(conclave.home.recordFile(stored)).project.folder;
  expect(stored).toBe(nameAt(storedFolder));
  const folder = join(conclave.home.folder, basename(storedFolder));
  const cluster = nameAt(folder);
  renameSync(join(clusters, stored), join(clusters, cluster));
  for (const file of filesLike(conclave, /^clusters.*\.json$/)) {
    const text = readFileSync(file, 'utf8');
    writeFileSync(file, text.replaceAll(dirname(storedFolder), dirname(folder)).replaceAll(stored, cluster));
  }
  await adaptToMachine(conclave, cluster);
  return { conclave, folder, cluster };
}

/** The names of a reservation and of what is trusted follow from the project's path too. The reserved port becomes a free one. */
export async function storedTrust(name: string): Promise<StoredProject & { readonly port: number }> {
  const conclave = await storedHome(name);
  const [reservation] = filesLike(conclave, /cafe-shop-\w+\.json$/);
  const storedFolder: string = readJson(reservation).folder;
  const [trust] = filesLike(conclave, new RegExp(`${digestOf(storedFolder)}\\.json$`));
  const folder = join(conclave.home.folder, basename(storedFolder));
  const [cluster, port] = [nameAt(folder), await freePort()];
  const move = (file: string, newName: string, changes: object): void => {
    writeFileSync(file, JSON.stringify({ ...readJson(file), ...changes }));
    renameSync(file, join(dirname(file), `${newName}.json`));
  };
  move(reservation, cluster, { folder, port });
  // Version 2 knows the folder by its inode and its time of birth.
  const { birthtimeNs, ino } = statSync(folder, { bigint: true });
  const identity = readJson(trust).identity && `${ino}:${birthtimeNs}`;
  move(trust, digestOf(folder), { project: folder, identity });
  return { conclave, folder, cluster, port };
}

function nameAt(projectFolder: string): string {
  return `cafe-shop-${digestOf(projectFolder).slice(0, 8)}`;
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

async function adaptToMachine({ home }: Conclave, cluster: string): Promise<void> {
  const file = home.recordFile(cluster);
  const record = readJson(file);
  const base = await freeBasePort(record.members.length);
  for (const [at, member] of record.members.entries()) {
    member.clientPort = base + at;
    // A member of etcd that uses sockets has none.
    member.peerPort &&= base + at + 100;
    member.etcdPort &&= await freePort();
  }
  const endpoint = endpointFile(home, cluster);
  if (existsSync(endpoint))
    writeFileSync(endpoint, JSON.stringify({ ...readJson(endpoint), port: await freePort() }));
  record.etcdProgram &&= findProgram('etcd', process.env) ?? record.etcdProgram;
  writeFileSync(file, `${JSON.stringify(record, null, 2)}\n`);
}

/** The absolute paths of the files that match; there must be one. */
export function filesLike({ home }: Conclave, pattern: RegExp): readonly [string, ...string[]] {
  const matching = filesIn(home.folder).filter((path) => pattern.test(path));
  const [first, ...others] = matching.map((path) => join(home.folder, path));
  if (first === undefined) throw new Error(`no file matches ${pattern}`);
  return [first, ...others];
}
