/** What `conclave attach` reads and prints. */

import { resolve } from 'node:path';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { splitList } from '../../../base/text/list.js';
import type { Paint } from '../../../base/text/paint.js';
import type { AttachRequest, AttachResult } from '../../../cluster/api/clusters.js';
import { schemeOf, type TLS_KEYS, tlsAfter } from '../../../cluster/api/tls.js';
import type { ClusterSettings } from '../../../contracts/settings/cluster-settings.js';
import { readGivenCertificates } from '../../../door/tls/given-certificates.js';
import type { CommandContext } from '../command-context.js';
import { readGivenPassword, warnOfReaders } from '../given-password.js';
import { formatAdvice } from './findings-text.js';
import { formatStatus } from './status-text.js';

interface AttachFlags extends Pick<ClusterSettings, (typeof TLS_KEYS)[number]> {
  readonly etcd: readonly string[];
  readonly cacert?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly user?: string | undefined;
  readonly 'password-file'?: string | undefined;
  readonly 'client-password-file'?: string | undefined;
  readonly standalone?: boolean | undefined;
  readonly prefix?: string | undefined;
  readonly 'election-timeout'?: number | undefined;
  readonly gateway: boolean;
  readonly foreground?: boolean | undefined;
  readonly port?: number | undefined;
}

/** Splits and checks the URLs. Throws a usage error. */
export function parseEndpoints(text: string): readonly string[] {
  const endpoints = splitList(text).map((part) => part.replace(/\/$/, ''));
  const wrong = endpoints.find(
    (endpoint) => !/^https?:\/\/[^/@]+$/.test(endpoint) || !URL.canParse(endpoint),
  );
  if (wrong === undefined) return [...new Set(endpoints)];
  throw usageError(
    'BAD_ENDPOINT',
    `${quoted(wrong)} is not the URL of an etcd member.`,
    'For example: https://10.0.0.1:2379,https://10.0.0.2:2379',
  );
}

/** Reads the passwords. Relative paths are resolved, since the gateway runs in another folder. */
export async function attachRequest(
  name: string,
  flags: AttachFlags,
  context: CommandContext,
): Promise<AttachRequest> {
  const { cacert, cert, etcd: endpoints, gateway, key, prefix, user } = flags;
  if (user?.includes(':')) {
    throw usageError(
      'PASSWORD_IN_ARGUMENT',
      'A user name has no colon. Other users of this machine could see a password after it.',
      'Give the password in a file: --password-file FILE',
    );
  }
  const [caFile, certificateFile, keyFile] = [cacert, cert, key].map((file) =>
    file === undefined ? undefined : resolve(file),
  );
  const { 'client-password-file': clientFile, 'password-file': passwordFile } = flags;
  if (passwordFile === '-' && clientFile === '-') {
    throw usageError(
      'BAD_PASSWORD_FILE',
      'Standard input can hold only one of the two passwords.',
      'Give a file to --password-file or to --client-password-file.',
    );
  }
  const tls = tlsAfter({}, flags);
  readGivenCertificates(tls, Date.now());
  const read = async (file: string | undefined): Promise<string | undefined> =>
    file === undefined ? undefined : readGivenPassword(file, context);
  const [password, clientPassword] = [await read(passwordFile), await read(clientFile)];
  const warning = warnOfReaders(lastingPath(clientFile));
  if (warning !== '') context.writeMessage(warning);
  return {
    name,
    etcd: {
      endpoints,
      prefix,
      caFile,
      certificateFile,
      keyFile,
      user,
      passwordSource: lastingPath(passwordFile),
    },
    password,
    clientPassword,
    isGatewayKept: Boolean(gateway || flags.foreground || flags.standalone || flags.port || tls.tls),
    tls,
    isStandalone: flags.standalone,
    port: flags.port,
    electionTimeoutMs: flags['election-timeout'],
  };
}

export function formatAttachResult(
  { clientPassword, isGatewayKept, name, tls }: AttachRequest,
  { advice = [], port, problems, status }: AttachResult,
  paint: Paint,
  option: string,
  width: number,
): string {
  const warnings = problems.map(({ endpoint, reason }) =>
    paint('yellow', `${endpoint} cannot be used: ${reason}.\n`),
  );
  const commands = [`conclave status${option}`, `conclave dash${option}`, `conclave detach${option}`];
  const login =
    clientPassword === undefined ? '' : `They need the password, which this prints: conclave env${option}\n`;
  const use = isGatewayKept
    ? `Applications can connect to ${schemeOf(tls?.tls)}://127.0.0.1:${port}\n${login}`
    : '';
  return `Attached "${name}".\n${warnings.join('')}${use}\n${formatStatus(status, paint, option, width)}${formatAdvice(advice, width)}\nTry: ${commands.map((one) => paint('cyan', one)).join('\n     ')}\n`;
}

/** Undefined for standard input and other descriptors, which mean something else in the gateway's process. */
function lastingPath(file: string | undefined): string | undefined {
  return file === undefined || /^(-$|\/dev\/(stdin|fd\/)|\/proc\/)/.test(file) ? undefined : resolve(file);
}
