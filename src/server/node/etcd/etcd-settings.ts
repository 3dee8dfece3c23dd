/** The settings of a gateway to etcd, with the contents of its files. */
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { createSecureContext } from 'node:tls';
import { errorMessage } from '../../../base/errors/user-error.js';
import { readBounded } from '../../../base/input/read-failure.js';
import { decodeText } from '../../../base/input/text-encoding.js';
import { ETCD_QUOTA_BYTES } from '../../../base/resp/limits.js';
import {
  ETCD_CLUSTER_FILE,
  type EtcdAccess,
  type NodeConfiguration,
} from '../../../contracts/configuration/configuration.js';
import { newConfiguration } from '../../../protocols/consensus/configuration.js';
import type { Certificates, ClusterPin, EtcdSettings } from '../../etcd/settings.js';
import { FatalError } from '../process/fatal-error.js';

/** Permissions of the group and of others. */
const NOT_THE_OWNER = 0o077;

/** Throws a `FatalError` that names the file if one cannot be used. */
export async function etcdSettings(configuration: NodeConfiguration): Promise<EtcdSettings> {
  const { etcd, limits, members, nodeId } = configuration;
  if (etcd === undefined) {
    throw new FatalError('BAD_CONFIGURATION', 'The configuration of a gateway to etcd needs a part "etcd".');
  }
  const { endpoints, passwordFile, prefix, user } = etcd;
  return {
    id: nodeId,
    // etcd itself knows its voters. None is missing here, since the members of a local cluster only change if it is recovered.
    configuration: newConfiguration(
      members.map(({ id }) => id),
      members,
    ),
    requestTimeoutMs: limits.requestTimeoutMs,
    pin: await readPin(configuration),
    quotaBytes: configuration.etcdProgram ? ETCD_QUOTA_BYTES : undefined,
    access: {
      endpoints,
      prefix,
      user,
      password: passwordFile === null ? null : await readPassword(passwordFile),
      certificates: await readCertificates(etcd),
    },
  };
}

/** A node that runs its own member takes the id from that at every start. */
async function readPin({ dataFolder, etcdProgram }: NodeConfiguration): Promise<ClusterPin> {
  if (etcdProgram) return { id: null, save: () => undefined };
  const file = join(dataFolder, ETCD_CLUSTER_FILE);
  const id = existsSync(file) ? String(await readIfNamed(file)).trim() : null;
  if (id !== null && !/^[\da-f]{1,16}$/.test(id)) {
    throw new FatalError(
      'BAD_CONFIGURATION',
      `${file} does not contain the id of an etcd cluster. Detach the cluster and attach it again.`,
    );
  }
  const save = (found: string): void => {
    writeFileSync(`${file}.new`, `${found}\n`, { flush: true });
    renameSync(`${file}.new`, file);
  };
  return { id, save };
}

async function readCertificates({ caFile, certificateFile, keyFile }: EtcdAccess): Promise<Certificates> {
  const files = [caFile, certificateFile, keyFile];
  const [ca, cert, key] = await Promise.all(files.map(readIfNamed));
  const certificates = { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) };
  try {
    createSecureContext(certificates);
  } catch (error) {
    const names = files.filter((file) => file !== null).join(', ');
    const reason = errorMessage(error);
    throw new FatalError(
      'BAD_CONFIGURATION',
      `Cannot use ${names} to connect to etcd: ${reason}. Each file must be in PEM format, and the key must belong to the certificate.`,
    );
  }
  return certificates;
}

async function readIfNamed(file: string | null): Promise<Buffer | null> {
  if (file === null) return null;
  return readFile(file).catch((error) => {
    throw unreadable(file, error);
  });
}

/** The first line of the file that is not blank. */
async function readPassword(file: string): Promise<string> {
  const { mode } = await stat(file).catch((error) => {
    throw unreadable(file, error);
  });
  if ((mode & NOT_THE_OWNER) !== 0) {
    throw new FatalError(
      'BAD_CONFIGURATION',
      `Other users may read the password for etcd in ${file}. Run: chmod 600 ${file}`,
    );
  }
  try {
    return (
      decodeText(readBounded(file, 'BAD_CONFIGURATION'), file)
        .split('\n')
        .find((line) => line.trim() !== '') ?? ''
    );
  } catch (error) {
    throw unreadable(file, error);
  }
}

function unreadable(file: string, error: unknown): FatalError {
  const reason = errorMessage(error);
  return new FatalError(
    'BAD_CONFIGURATION',
    `Cannot read ${file}, which is needed to connect to etcd: ${reason}`,
  );
}
