/**
 * Tells the other homes of this user which ports a cluster has, so that they leave the port of a killed node alone. A claim is a
 * symbolic link to the folder of the cluster. It only points at the cluster's files, which decide whether it still holds. So claims may
 * be lost or left over, and no failure here stops a command. A cluster renews its claims whenever it starts a node, so their folder may
 * be deleted at any time.
 */

import { lstatSync, mkdirSync, readdirSync, readlinkSync, symlinkSync, unlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';
import { namespaceOf } from '../../../base/process/namespaces.js';
import { createHash } from '../../../base/system/late-crypto.js';
import type { PortClaims } from '../machine.js';
import { files } from './files.js';

/** The network namespace, the port, and a digest of the cluster's folder. */
const LINK_NAME = /^(\d+)-(\d+)-[0-9a-f]+$/;

/** The claims of one cluster, and its view of all others. */
export class LinkedClaims implements PortClaims {
  private readonly network = namespaceOf('self', 'net') ?? 0;
  private readonly digest: string;
  /** Null if the folder cannot be created, or belongs to another user. */
  private readonly folder: string | null;
  private links: ReadonlyMap<number, readonly string[]> | null = null;

  /** The folder does not depend on the environment, because jobs often have their own `HOME` and `TMPDIR`. */
  constructor(
    private readonly target: string,
    folder = `/tmp/conclave-ports-${process.geteuid?.()}`,
  ) {
    this.digest = createHash('sha256').update(this.target).digest('hex').slice(0, 16);
    attempt(() => mkdirSync(folder, { mode: 0o700 }));
    const found = attempt(() => lstatSync(folder));
    this.folder = found?.isDirectory() && found.uid === process.geteuid?.() ? folder : null;
  }

  add(port: number): void {
    const link = this.linkOf(port);
    if (link !== null) attempt(() => symlinkSync(this.target, link));
    this.links = null;
  }

  remove(port: number): void {
    const link = this.linkOf(port);
    if (link !== null) attempt(() => unlinkSync(link));
  }

  removeAll(except: readonly number[] = []): void {
    for (const [port, links] of this.list())
      if (!except.includes(port) && links.some((link) => link.endsWith(this.digest))) this.remove(port);
  }

  rivals(port: number): readonly string[] {
    this.links ??= this.list();
    const others = (this.links.get(port) ?? []).filter((link) => !link.endsWith(this.digest));
    return others.flatMap((link) => claimantOf(link) ?? []);
  }

  private linkOf(port: number): string | null {
    return this.folder && join(this.folder, `${this.network}-${port}-${this.digest}`);
  }

  private list(): ReadonlyMap<number, readonly string[]> {
    const { folder } = this;
    const links = new Map<number, readonly string[]>();
    if (folder === null) return links;
    for (const name of attempt(() => readdirSync(folder)) ?? []) {
      const [, network, port = 0] = (LINK_NAME.exec(name) ?? []).map(Number);
      if (network === this.network) links.set(port, [...(links.get(port) ?? []), join(folder, name)]);
    }
    return links;
  }
}

/** Null if its home was deleted. The link is then removed, since each job on a machine would otherwise leave more of them. */
function claimantOf(link: string): string | null {
  const target = attempt(() => readlinkSync(link));
  if (target === undefined) return null;
  if (files.isThere(dirname(dirname(target)))) return target;
  attempt(() => unlinkSync(link));
  return null;
}
