/** The disks of all simulated nodes, as the past sees those of a machine. A path begins with the name of its node. */
import type { MachineDisk } from '../../../../server/wal/files/machine-disk.js';
import type { SimulatedDisk } from './simulated-disk.js';
import type { DiskPorts } from './simulated-file.js';

const LATENCY_MS = 0.2;

interface DiskOwner {
  readonly id: string;
  readonly disk: SimulatedDisk;
  readonly faults: { has(type: 'full'): boolean };
}

/** `after` is the timer of the process that uses the disk, so that no operation outlives that. */
export function simulatedMachineDisk(
  nodes: readonly DiskOwner[],
  after: (delayMs: number, action: () => void) => void,
  hasHardLinks = true,
): MachineDisk {
  const wait = (): Promise<void> => new Promise((resolve) => after(LATENCY_MS, resolve));
  const ports: DiskPorts = { isAlive: () => true, perform: wait, broken: () => {} };
  const ownerOf = (path: string): DiskOwner =>
    nodes.find(({ id }) => path.startsWith(`/${id}/`) || path === `/${id}`) ?? fail('ENOENT', path);
  const mounted = (path: string) => ownerOf(path).disk.mount(ports);
  const contentOf = (path: string): Uint8Array =>
    (ownerOf(path).disk.names.get(path) ?? fail('ENOENT', path)).current;
  const exists = (path: string): boolean => ownerOf(path).disk.names.has(path);
  const needRoom = (path: string): SimulatedDisk =>
    ownerOf(path).faults.has('full') ? fail('ENOSPC', path) : ownerOf(path).disk;
  return {
    exists,
    open: (path, mode) => mounted(path).open(path, mode),
    list: (folder) => mounted(folder).list(folder),
    rename: (from, to) => mounted(from).rename(from, to),
    bootId: async () => null,
    freeBytes: async (folder) => (ownerOf(folder).faults.has('full') ? 0 : Number.POSITIVE_INFINITY),
    readText: (path) => wait().then(() => Buffer.from(contentOf(path)).toString()),
    createEmpty: (path) => wait().then(() => needRoom(path).put(path, new Uint8Array())),
    makeFolder: (folder) => wait().then(() => void needRoom(folder)),
    copy: (from, to) => wait().then(() => needRoom(to).put(to, contentOf(from))),
    link: async (from, to) => {
      await wait();
      if (!exists(from)) fail('ENOENT', from);
      if (exists(to)) fail('EEXIST', to);
      if (!hasHardLinks) fail('EPERM', to);
      needRoom(to).link(from, to);
    },
    removeFolder: async (folder) => {
      const { disk } = ownerOf(folder);
      // The files go one by one, so a process that ends meanwhile leaves some behind.
      for (const path of [...disk.names.keys()].filter((one) => one.startsWith(`${folder}/`))) {
        await wait();
        disk.delete(path);
      }
    },
  };
}

function fail(code: string, path: string): never {
  throw Object.assign(new Error(`${code}: ${path}`), { code });
}
