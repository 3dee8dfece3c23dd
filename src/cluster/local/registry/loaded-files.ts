/** Remembers the content of the files that were loaded into a cluster, to notice when one changes. */
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, realpathSync, statSync } from 'node:fs';
import type { Operation } from '../../api/operation.js';
import type { ClusterRecord, FileDigest } from './cluster-record.js';

/** Leaves out what cannot be read again, such as a pipe. */
export async function digestsOf(files: readonly string[]): Promise<readonly FileDigest[]> {
  return (await Promise.all(files.map((file) => digestOf(file)))).flatMap((digest) => digest ?? []);
}

/** Only the cluster's initial data is remembered. A reset forgets what was loaded before it. */
export async function digestsAfter(
  { data = [], loaded = [], project }: ClusterRecord,
  { kind }: Operation,
  files: readonly string[],
): Promise<readonly FileDigest[]> {
  const realPathOf = (file: string): string => (existsSync(file) ? realpathSync(file) : file);
  const paths = files.map(realPathOf);
  const initial = [...new Set([...data, ...(project?.data ?? [])])].filter((file) =>
    paths.includes(realPathOf(file)),
  );
  const kept = kind === 'reset' ? [] : loaded.filter(({ file }) => !initial.includes(file));
  return [...kept, ...(await digestsOf(initial))];
}

/** Those of `files` that were loaded with another content than they have now. */
export async function changedFiles(
  { loaded = [] }: ClusterRecord,
  files: readonly string[],
): Promise<readonly string[]> {
  const changed: string[] = [];
  for (const known of loaded.filter(({ file }) => files.includes(file))) {
    const now = await digestOf(known.file, known);
    if (now !== null && now.sha256 !== known.sha256) changed.push(known.file);
  }
  return changed;
}

/** A file can be large, so it is read again only if it was touched since `known`. */
async function digestOf(file: string, known?: FileDigest): Promise<FileDigest | null> {
  try {
    const stats = statSync(file);
    if (!stats.isFile()) return null;
    if (stats.ctimeMs === known?.changedMs) return known;
    const hash = createHash('sha256');
    for await (const chunk of createReadStream(file)) hash.update(chunk);
    return { file, changedMs: stats.ctimeMs, sha256: hash.digest('hex') };
  } catch {
    return null;
  }
}
