/** Finds the processes that have a TCP connection to a port. */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { attempt } from '../errors/user-error.js';

const ESTABLISHED = '01';

/** Those of `pids` that are connected to one of `ports`. Processes of other users are left out. */
export async function connectedTo(
  ports: readonly number[],
  pids: readonly number[],
): Promise<readonly number[]> {
  if (pids.length === 0) return [];
  if (process.platform !== 'linux') return clientsInLsof(await listFromLsof(pids), ports);
  const sockets = new Set(['tcp', 'tcp6'].flatMap((table) => socketsTo(ports, table)));
  return pids.filter((pid) => {
    const folder = `/proc/${pid}/fd`;
    return attempt(() => readdirSync(folder))?.some((name) =>
      sockets.has(attempt(() => readlinkSync(`${folder}/${name}`)) ?? ''),
    );
  });
}

/** As the links of descriptors name them. See proc_net(5). */
function socketsTo(ports: readonly number[], table: string): readonly string[] {
  const rows = attempt(() => readFileSync(`/proc/net/${table}`, 'latin1'))?.split('\n') ?? [];
  return rows.flatMap((row) => {
    const [, , remote = '', state, , , , , , inode] = row.trim().split(/ +/);
    const port = Number.parseInt(remote.slice(remote.indexOf(':') + 1), 16);
    return state === ESTABLISHED && ports.includes(port) ? `socket:[${inode}]` : [];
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
