/**
 * Asks Linux about the other end of one connection (sock_diag(7)). That takes microseconds, while reading the table of all sockets takes
 * milliseconds. Node.js has no netlink, so this is the only file that uses the experimental `node:ffi`.
 */
import { endianness } from 'node:os';
import { attempt } from '../../base/errors/user-error.js';
import { addressBytes, userOf } from '../../base/process/table/proc-socket-users.js';
import type { TcpConnection } from '../../base/process/table/process-table.js';

const [AF_INET, AF_INET6, AF_NETLINK] = [2, 10, 16];
const [SOCK_DGRAM, SOCK_NONBLOCK, SOCK_CLOEXEC] = [2, 0o4000, 0o2000000];
const [NETLINK_SOCK_DIAG, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST] = [4, 20, 1];
const [IPPROTO_TCP, LOOPBACK_INDEX] = [6, 1];
/** The offsets in `nlmsghdr`, and behind it in `inet_diag_req_v2` and in `inet_diag_msg`. */
const HEADER = { length: 0, type: 4, flags: 6, sequence: 8 } as const;
const REQUEST = {
  family: 16,
  protocol: 17,
  ports: 24,
  from: 28,
  to: 44,
  device: 60,
  cookie: 64,
  end: 72,
} as const;
const REPLY = { ports: 20, uid: 80, inode: 84, end: 88 } as const;
const REPLY_BYTES_MAX = 1024;

/** Takes a request, and returns the length of the reply; negative after an error. */
type Exchange = (request: Buffer, reply: Buffer) => number;

export class SocketDiagnostics {
  private readonly exchange = attempt(openNetlink);
  private readonly request = Buffer.alloc(REQUEST.end);
  private readonly reply = Buffer.alloc(REPLY_BYTES_MAX);
  private sequence = 0;
  /** A kernel without these diagnostics answers as if there were no such socket. So only a socket that was found shows that it has them. */
  isWorking = false;

  /** The uid of whoever has the other end open. Null if nobody has, and after any failure. */
  userAt({ localAddress, localPort, remoteAddress, remotePort }: TcpConnection): number | null {
    const { exchange, reply, request } = this;
    if (exchange === undefined) return null;
    this.sequence = (this.sequence + 1) >>> 0;
    request.fill(0).fill(0xff, REQUEST.cookie);
    request.writeUInt32LE(REQUEST.end, HEADER.length);
    request.writeUInt16LE(SOCK_DIAG_BY_FAMILY, HEADER.type);
    request.writeUInt16LE(NLM_F_REQUEST, HEADER.flags);
    request.writeUInt32LE(this.sequence, HEADER.sequence);
    request[REQUEST.family] = remoteAddress.includes(':') ? AF_INET6 : AF_INET;
    request[REQUEST.protocol] = IPPROTO_TCP;
    request.writeUInt16BE(remotePort, REQUEST.ports);
    request.writeUInt16BE(localPort, REQUEST.ports + 2);
    request.set(addressBytes(remoteAddress), REQUEST.from);
    request.set(addressBytes(localAddress), REQUEST.to);
    request.writeUInt32LE(LOOPBACK_INDEX, REQUEST.device);
    const isFound =
      exchange(request, reply) >= REPLY.end &&
      reply.readUInt16LE(HEADER.type) === SOCK_DIAG_BY_FAMILY &&
      reply.readUInt32LE(HEADER.sequence) === this.sequence &&
      // If the connection is gone, Linux answers with whoever listens on its port. A listener has no second port.
      reply.readUInt32BE(REPLY.ports) === request.readUInt32BE(REQUEST.ports);
    this.isWorking ||= isFound;
    return isFound ? userOf(reply.readUInt32LE(REPLY.uid), reply.readUInt32LE(REPLY.inode)) : null;
  }
}

/** The kernel queues its reply before `send` returns, so nothing ever waits. */
function openNetlink(): Exchange | undefined {
  if (process.platform !== 'linux' || endianness() !== 'LE') return undefined;
  const transfer = { arguments: ['i32', 'pointer', 'u64', 'i32'], return: 'i64' } as const;
  const socket = { arguments: ['i32', 'i32', 'i32'], return: 'i32' } as const;
  const libc = process.getBuiltinModule('node:ffi').dlopen(null, { socket, send: transfer, recv: transfer });
  const netlink = libc.functions.socket(
    AF_NETLINK,
    SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC,
    NETLINK_SOCK_DIAG,
  );
  if (netlink < 0) return undefined;
  return (request, reply) =>
    libc.functions.send(netlink, request, BigInt(request.length), 0) < 0
      ? -1
      : Number(libc.functions.recv(netlink, reply, BigInt(reply.length), 0));
}
