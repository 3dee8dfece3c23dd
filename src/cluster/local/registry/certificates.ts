/** The certificates of a cluster with TLS, as the manager arranges them and tells applications of them. */
import { hostname, networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { attempt, withFileErrors } from '../../../base/errors/user-error.js';
import { readUserFile } from '../../../base/input/user-file.js';
import { ALL_ADDRESSES, ALL_IPV4_ADDRESSES, isBeyondLoopback } from '../../../base/system/bind-address.js';
import { createHash } from '../../../base/system/late-crypto.js';
import type { TlsSettings } from '../../../contracts/settings/cluster-settings.js';
import {
  CA_FILE,
  type CertificateNames,
  covers,
  OwnCertificates,
  TLS_FOLDER,
} from '../../../door/tls/own-certificates.js';
import type { TlsAddress } from '../../api/tls.js';
import type { Home } from './home.js';
import { LOOPBACK } from './node-ports.js';
import { writeWhole } from './write-whole.js';

type Secured = TlsSettings & { readonly name: string };

/** By which containers reach this machine. */
const CONTAINER_NAMES = ['host.docker.internal', 'host.containers.internal'];

/** With the user's own certificate, only faults present these. `bind`: the further address of the endpoint. Returns a warning, if any. */
export function arrangeCertificates(
  home: Home,
  { name, tls, tlsCertFile, tlsIpAddresses = true }: Secured,
  bind?: string,
): string | undefined {
  if (!tls) return undefined;
  const folder = home.clusterFolder(name);
  const warning = withFileErrors(home.folder, () => {
    home.machine.makeFolder(join(folder, TLS_FOLDER));
    return new OwnCertificates(home.machine, folder).arrange(namesFor(bind), tlsIpAddresses);
  });
  return tlsCertFile === undefined ? warning : undefined;
}

function namesFor(bind: string = LOOPBACK): CertificateNames {
  const isWildcard = bind === ALL_ADDRESSES || bind === ALL_IPV4_ADDRESSES;
  // Temporary IPv6 addresses change every day, and only a start issues a certificate.
  const addresses = Object.values(isWildcard ? networkInterfaces() : {}).flatMap((own = []) =>
    own.flatMap(({ address, family }) => (family === 'IPv4' ? address : [])),
  );
  const machine = [hostname().toLowerCase()].filter((name) => /^[a-z0-9-]+(\.[a-z0-9-]+)*$/.test(name));
  const isShared = isBeyondLoopback(bind);
  return {
    chosen: [
      'localhost',
      LOOPBACK,
      '::1',
      ...(isWildcard ? [] : [bind]),
      ...(isShared ? CONTAINER_NAMES : []),
    ],
    found: isShared ? [...addresses, ...machine] : [],
    foreseen: [...machine, ...CONTAINER_NAMES],
  };
}

/** `host`: the address that applications get. Undefined without TLS. The cluster need not exist yet. */
export function tlsAddressOf(
  home: Home,
  { name, tls, tlsCertFile, tlsIpAddresses }: Secured,
  host: string,
): TlsAddress | undefined {
  if (!tls) return undefined;
  if (tlsCertFile === undefined)
    return { needsLocalhost: tlsIpAddresses === false, caFile: caFileOf(home, name) };
  const certificate = attempt(() => readUserFile(tlsCertFile, 'BAD_CERTIFICATE')) ?? '';
  return {
    needsLocalhost: attempt(() => !covers(certificate, host) && covers(certificate, 'localhost')) === true,
  };
}

/** Node.js reads only one file of further authorities, so this one also has those of `trusted`, the file that it has read so far. */
export function trustFileOf(home: Home, name: string, trusted: string | undefined): string {
  const caFile = caFileOf(home, name);
  const [own, others] = [caFile, trusted].map(
    (file) => (file && attempt(() => home.machine.readText(file))) || '',
  );
  if (!trusted || !others) return caFile;
  if (others.includes(own ?? '')) return trusted;
  const file = join(
    home.clusterFolder(name),
    TLS_FOLDER,
    `trusted-${createHash('sha256').update(trusted).digest('hex').slice(0, 8)}.pem`,
  );
  // Node.js stops reading at a damaged certificate, so ours comes first.
  writeWhole(home, file, `${own}${others}`, { isPublic: true, sync: 'nothing' });
  return file;
}

function caFileOf(home: Home, name: string): string {
  return join(home.clusterFolder(name), TLS_FOLDER, CA_FILE);
}
