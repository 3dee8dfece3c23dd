/**
 * Finds the users at the other ends of connections in the tables of sockets of Linux; see proc_net(5). The kernel walks a large hash table
 * for them, which takes milliseconds. So the reads run in the thread pool, and end as soon as every row is found.
 */
import { closeSync, existsSync, openSync, readFileSync, readv } from 'node:fs';
import { endianness } from 'node:os';
import { promisify } from 'node:util';
import { attempt } from '../../errors/user-error.js';
import type { TcpConnection } from './process-table.js';

/** A read returns at most a page. Pieces of less are always filled, so one `readv` can go on through many of them. */
const PIECE_BYTES = 512;
/** Searching this many pieces takes less than a millisecond. */
const PIECES_MAX = 256;
/** Each read is this much longer than the last. Short ones spare the kernel the rest of its walk, and long ones spare this thread its turns. */
const GROWTH = 1.25;
const USUAL_READS = 3;
/** A row can be skipped if its neighbour is removed between two reads. */
const PASSES = 2;
/** Both addresses with their ports, the uid and the inode. */
const ROW = /: (\w+:\w+ \w+:\w+)(?: \S+){4} +(\d+) +\S+ (\d+) /g;
const ALL_UIDS = /^\s*0\s+0\s+4294967295\s*$/;

type Table = 'tcp' | 'tcp6';

/** A program such as Java reaches an address of IPv4 with a socket of IPv6. The next client is probably of the same kind. */
let tables: readonly [Table, Table] = ['tcp', 'tcp6'];
/** The length of the first read, in pieces. It follows the size of the table, so that a few reads usually do. */
let firstLength = 1;
let unmappedUid: number | null | undefined;

export async function usersAtOtherEnds(
  connections: readonly TcpConnection[],
): Promise<readonly (number | null)[]> {
  const users = new Map<TcpConnection, number | null>();
  const order = tables;
  for (let pass = 0; pass < PASSES; pass += 1)
    for (const table of order) {
      const wanted = connections.filter((one) => !users.has(one) && (table === 'tcp6' || isIpv4(one)));
      if (wanted.length === 0 || !existsSync(`/proc/net/${table}`)) continue;
      const found = await readUsers(table, new Set(wanted.map((one) => rowKeyOf(one, table))));
      for (const one of wanted) {
        const user = found.get(rowKeyOf(one, table));
        if (user === undefined) continue;
        users.set(one, user);
        if (isIpv4(one)) tables = table === 'tcp' ? ['tcp', 'tcp6'] : ['tcp6', 'tcp'];
      }
    }
  return connections.map((one) => users.get(one) ?? null);
}

async function readUsers(
  table: Table,
  keys: ReadonlySet<string>,
): Promise<ReadonlyMap<string, number | null>> {
  const users = new Map<string, number | null>();
  const descriptor = openSync(`/proc/net/${table}`, 'r');
  try {
    let rest = '';
    let totalPieces = 0;
    for (let length = firstLength; users.size < keys.size; length *= GROWTH) {
      const count = Math.min(Math.floor(length), PIECES_MAX);
      const bytes = Buffer.allocUnsafe(count * PIECE_BYTES);
      const pieces = Array.from({ length: count }, (_, at) =>
        bytes.subarray(at * PIECE_BYTES, (at + 1) * PIECE_BYTES),
      );
      const { bytesRead } = await promisify(readv)(descriptor, pieces);
      if (bytesRead === 0) break;
      totalPieces += bytesRead / PIECE_BYTES;
      const text = rest + bytes.toString('latin1', 0, bytesRead);
      const end = text.lastIndexOf('\n') + 1;
      rest = text.slice(end);
      for (const [, key = '', uid, inode] of text.slice(0, end).matchAll(ROW))
        if (keys.has(key)) users.set(key, userOf(Number(uid), Number(inode)));
    }
    firstLength = Math.max(1, (firstLength + totalPieces / USUAL_READS) / 2);
  } finally {
    closeSync(descriptor);
  }
  return users;
}

/** A socket that its process has closed has no inode, and shows the uid of root whoever has made it. */
export function userOf(uid: number, inode: number): number | null {
  if (unmappedUid === undefined) unmappedUid = readUnmappedUid();
  return inode === 0 || uid === unmappedUid ? null : uid;
}

/** In a user namespace, all users from outside appear under this one uid. */
function readUnmappedUid(): number | null {
  const read = (file: string): string | undefined => attempt(() => readFileSync(file, 'latin1'));
  const map = read('/proc/self/uid_map');
  return map === undefined || ALL_UIDS.test(map)
    ? null
    : Number(read('/proc/sys/kernel/overflowuid') ?? 65534);
}

function isIpv4({ remoteAddress }: TcpConnection): boolean {
  return !remoteAddress.includes(':');
}

/** The row of the other end has our remote address as its local one. */
function rowKeyOf(connection: TcpConnection, table: Table): string {
  const written = (address: string, port: number): string => {
    const bytes = addressBytes(table === 'tcp6' && isIpv4(connection) ? `::ffff:${address}` : address);
    if (endianness() === 'LE') bytes.swap32();
    return `${bytes.toString('hex')}:${port.toString(16).padStart(4, '0')}`.toUpperCase();
  };
  const { localAddress, localPort, remoteAddress, remotePort } = connection;
  return `${written(remoteAddress, remotePort)} ${written(localAddress, localPort)}`;
}

export function addressBytes(address: string): Buffer {
  if (!address.includes(':')) return Buffer.from(address.split('.').map(Number));
  const hexOf = (group: string): string =>
    group.includes('.') ? addressBytes(group).toString('hex') : group.padStart(4, '0');
  const [head = '', tail = ''] = address.split('::').map((half) => half.split(':').map(hexOf).join(''));
  return Buffer.from(head + tail.padStart(32 - head.length, '0'), 'hex');
}
