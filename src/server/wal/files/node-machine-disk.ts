/** The disk of the machine that this process runs on. */
import { existsSync } from 'node:fs';
import { copyFile, link, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import type { MachineDisk } from './machine-disk.js';
import { nodeFileSystem, readOnlyNodeFileSystem } from './node-file-system.js';

export const nodeMachineDisk: MachineDisk = {
  ...readOnlyNodeFileSystem,
  freeBytes: (folder) => nodeFileSystem.freeBytes(folder),
  exists: existsSync,
  readText: (path) => readFile(path, 'utf8'),
  createEmpty: (path) => writeFile(path, ''),
  makeFolder: async (folder) => void (await mkdir(folder, { recursive: true })),
  removeFolder: (folder) => rm(folder, { recursive: true, force: true }),
  rename,
  link,
  copy: copyFile,
};
