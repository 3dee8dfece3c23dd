/** Finds the processes that have a TCP connection to a port, and whether one listens on it. */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { attempt } from '../errors/user-error.js';

const ESTABLISHED = '01';
const LISTEN = '0A';

/** Those of `pids` that are connected to one of `ports`. Processes of other users are left out. */
export async function connectedTo(
  ports: readonly number[],
  pids: readonly number[],
): Promise<readonly number[]> {
  if (pids.length === 0) return [];
  if (process.platform !== 'linux') return clientsInLsof(await listFromLsof(pids), ports);
  const sockets = new Set(
    tcpSockets().flatMap(({ link, remotePort, state }) =>
      state === ESTABLISHED && ports.includes(remotePort) ? link : [],
    ),
  );
  return pids.filter((pid) => {
    const folder = `/proc/${pid}/fd`;
    return attempt(() => readdirSync(folder))?.some((name) =>
      sockets.has(attempt(() => readlinkSync(`${folder}/${name}`)) ?? ''),
    );
  });
}

/** It asks the system, and does not connect. Outside Linux, the listeners of other users are left out. */
export async function isListenedOn(port: number, signal?: AbortSignal): Promise<boolean> {
  if (process.platform === 'linux')
    return tcpSockets().some(({ localPort, state }) => state === LISTEN && localPort === port);
  const words = ['-nP', `-iTCP:${port}`, '-sTCP:LISTEN', '-Fp'];
  return new Promise((resolve) => execFile('lsof', words, { signal }, (_, output) => resolve(output !== '')));
}

interface TcpSocket {
  readonly localPort: number;
  readonly remotePort: number;
  readonly state: string;
  /** As the links of descriptors name it. */
  readonly link: string;
}

/** See proc_net(5). */
function tcpSockets(): readonly TcpSocket[] {
  const portOf = (address: string): number => Number.parseInt(address.slice(address.indexOf(':') + 1), 16);
  return ['tcp', 'tcp6']
    .flatMap((table) => attempt(() => readFileSync(`/proc/net/${table}`, 'latin1'))?.split('\n') ?? [])
    .map((row) => {
      const [, local = '', remote = '', state = '', , , , , , inode] = row.trim().split(/ +/);
      return { localPort: portOf(local), remotePort: portOf(remote), state, link: `socket:[${inode}]` };
    });
}

/** lsof exits with code 1 if it finds nothing, so only its output counts. */
function listFromLsof(pids: readonly number[]): Promise<string> {
  const words = ['-nP', '-a', '-p', pids.join(), '-iTCP', '-sTCP:ESTABLISHED', '-Fpn'];
  return new Promise((resolve) => execFile('lsof', words, (_, output) => resolve(output)));
}

/** A line such as `p123` begins a process, and one such as `n127.0.0.1:50000->127.0.0.1:7404` is a connection of it. */
function clientsInLsof(listing: string, ports: readonly number[]): readonly number[] {
  return listing.split(/^p/m).flatMap((part) => {
    const remote = [...part.matchAll(/^n.*->.*:(\d+)$/gm)];
    return remote.some(([, port]) => ports.includes(Number(port))) ? Number.parseInt(part, 10) : [];
  });
}
