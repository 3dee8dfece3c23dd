/** Checks an address on which the user wants the endpoint to listen. */
import { isIP, SocketAddress } from 'node:net';
import { usageError } from '../errors/user-error.js';
import { isLoopback } from './loopback.js';

export const ALL_IPV4_ADDRESSES = '0.0.0.0';
export const ALL_ADDRESSES = '::';

/** Returns the usual spelling of the address. Host names are refused, because what they mean can change. */
export function parseBindAddress(text: string): string {
  if (text === 'localhost') return '127.0.0.1';
  const address = text.replace(/^\[(.*)\]$/, '$1');
  const family = isIP(address);
  if (family !== 0 && !address.includes('%')) {
    const parsed = new SocketAddress({ address, family: family === 6 ? 'ipv6' : 'ipv4' });
    return parsed.address.replace(/^::ffff:(?=\d+\.)/, '');
  }
  throw usageError(
    'BAD_ADDRESS',
    `${JSON.stringify(text)} is not an IP address without a port or zone.`,
    `Give one address of this machine, such as 172.17.0.1, or ${ALL_IPV4_ADDRESSES} for all of them.`,
  );
}

export function isBeyondLoopback(bind: string | undefined): boolean {
  return bind !== undefined && !isLoopback(bind);
}

/** Whether clients from beyond this machine could use the cluster without a password. */
export function isExposed(bind: string | undefined, hasPassword: boolean): boolean {
  return !hasPassword && isBeyondLoopback(bind);
}

/** Throws a usage error. `written` is how the user writes the choices that it names. */
export function checkProtected(
  bind: string | undefined,
  hasPassword: boolean,
  written: Readonly<Record<'bind' | 'password', string>> = {
    bind: '--bind',
    password: '--password-file FILE',
  },
): void {
  if (!isExposed(bind, hasPassword)) return;
  throw usageError(
    'USAGE',
    `An endpoint on ${bind} needs a password, because others could read and change all data.`,
    `Give the cluster one with ${written.password}, or set ${written.bind} to 127.0.0.1.`,
  );
}
