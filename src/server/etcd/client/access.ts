/** How a gateway reaches etcd, and which cluster it expects there. */

import type { SecureContextOptions } from 'node:tls';

/** The only etcd cluster that a gateway may use. Ids are hexadecimal, as in the log of etcd. */
export interface ClusterPin {
  /** Null until the gateway has reached etcd for the first time. */
  readonly id: string | null;
  save(id: string): void;
  /** Where the gateway has found further members. Left out if it uses only the given endpoints. */
  readonly learned?: { readonly urls: readonly string[]; save(urls: readonly string[]): void };
}

/** What secure connections need besides the defaults of Node.js: authorities to trust, and a certificate of the node with its key. */
export type Certificates = Pick<SecureContextOptions, 'ca' | 'cert' | 'key'>;

export interface EtcdAccess {
  /** Client URLs of the members, the preferred one first. */
  readonly endpoints: readonly string[];
  readonly prefix: string;
  readonly user: string | null;
  /** The contents of files, because the node reads them. */
  readonly password: string | null;
  /** It becomes another object when the files have changed. */
  readonly certificates: Certificates;
  /** Why the present files of the certificates cannot be used. */
  readonly fileProblem?: string | null;
  /** These read the files again. */
  renewCertificates?(): void;
  renewPassword?(): void;
}
