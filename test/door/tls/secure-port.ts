/** A port in this process that accepts TLS as a node does, with a certificate of its own. */

import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import { processScheduler } from '../../../src/base/system/process-timeouts.js';
import { realHome } from '../../../src/cluster/local/real-machine/real-machine.js';
import { arrangeCertificates } from '../../../src/cluster/local/registry/certificates.js';
import type { CertificateFault } from '../../../src/contracts/faults/certificate-rule.js';
import type { TlsMistake } from '../../../src/contracts/report/tls-mistakes.js';
import { Refusals } from '../../../src/door/admission/refusals.js';
import { TlsAcceptor } from '../../../src/door/tls/tls-acceptor.js';
import { type Certified, certify, saveCertified } from '../../certificates.js';
import { temporaryFolder } from '../../temporary-folder.js';

export const SECRET = 'the secret of the cluster';
export const SERVER = certify('server');

interface PortOptions {
  readonly clientAuthority?: Certified;
  readonly fault?: CertificateFault;
  /** Called at the start of each handshake with a certificate. */
  readonly onHandshake?: () => void;
  /** That of another port, to share it. */
  readonly acceptor?: TlsAcceptor;
  readonly limits?: ConstructorParameters<typeof TlsAcceptor>[1];
}

export function newAcceptor(
  { clientAuthority, fault, limits, onHandshake }: PortOptions = {},
  mistakes: TlsMistake[] = [],
  logged: string[] = [],
) {
  const home = realHome(temporaryFolder());
  const clusterFolder = home.clusterFolder('default');
  arrangeCertificates(home, { name: 'default', tls: true });
  const [tlsCertFile, tlsKeyFile] = saveCertified(clusterFolder, SERVER);
  const tlsCaCertFile = clientAuthority && saveCertified(clusterFolder, clientAuthority)[0];
  const settings = { tls: true, tlsCertFile, tlsKeyFile, tlsCaCertFile };
  const report = (mistake: TlsMistake) => void mistakes.push(mistake);
  const faultNow = () => {
    onHandshake?.();
    return fault;
  };
  const refusals = new Refusals(processScheduler, (line) => logged.push(line));
  return new TlsAcceptor(
    { settings, clusterFolder, secret: SECRET, fault: faultNow, refusals, report, log() {} },
    limits,
  );
}

/** `sockets` has all that were accepted, and `outcomes` what has become of each so far. */
export async function securePort(accept: (link: Socket) => void, options?: PortOptions) {
  const mistakes: TlsMistake[] = [];
  const logged: string[] = [];
  const sockets: Socket[] = [];
  const outcomes: (Socket | null)[] = [];
  const acceptor = options?.acceptor ?? newAcceptor(options, mistakes, logged);
  const server = createServer({ allowHalfOpen: true, noDelay: true }, async (socket) => {
    sockets.push(socket);
    const link = await acceptor.accept(socket);
    outcomes.push(link);
    if (link !== null) accept(link);
  });
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return { acceptor, port, logged, mistakes, outcomes, sockets, close: () => void server.close() };
}
