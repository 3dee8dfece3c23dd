/** Where a server of Redis is, and how to connect to it. No message of this file repeats a URL as it was given. */
import { usageError } from '../../../base/errors/user-error.js';

export interface RedisAddress {
  readonly host: string;
  readonly port: number;
  readonly isSecure: boolean;
  readonly user: string | null;
  readonly password: string | null;
  /** The one database that the URL names; null: all of them. */
  readonly database: number | null;
  /** The URL without its password. */
  readonly name: string;
  /** The same for all users, with or without TLS. */
  readonly id: string;
}

/** The contents of files in the PEM format. */
export interface Certificates {
  readonly ca?: Buffer;
  readonly cert?: Buffer;
  readonly key?: Buffer;
}

const DEFAULT_PORT = 6379;

/** Whether the text is meant as a URL, valid or not. The name of a cluster has none of these characters. */
export function looksLikeUrl(text: string): boolean {
  return /[:@]/.test(text);
}

/** Throws a usage error. */
export function parseRedisUrl(text: string): RedisAddress {
  const invalid = (problem: string): Error =>
    usageError(
      'BAD_URL',
      `This is not a valid URL of Redis: ${problem}.`,
      'Use redis://HOST:PORT or, with TLS, rediss://USER@HOST:PORT. Give the password with --from-password-file or --to-password-file.',
    );
  if (!/^rediss?:\/\//i.test(text)) throw invalid('it must start with redis:// or rediss://');
  if (!URL.canParse(text))
    throw invalid('check its host and port, and percent-encode any / ? # in its password');
  const { hash, hostname, password, pathname, port, protocol, search, username } = new URL(text);
  const path = /^\/?$|^\/(\d{1,9})$/.exec(pathname);
  if (hostname === '') throw invalid('it has no host');
  if (path === null || search !== '' || hash !== '')
    throw invalid('only the number of a database may follow its port');
  const database = path[1] === undefined ? null : Number(path[1]);
  const place = `${hostname.toLowerCase()}:${port || DEFAULT_PORT}${database === null ? '' : `/${database}`}`;
  try {
    return {
      host: hostname.replace(/^\[|\]$/g, ''),
      port: Number(port || DEFAULT_PORT),
      isSecure: protocol === 'rediss:',
      user: decodeURIComponent(username) || null,
      password: decodeURIComponent(password) || null,
      database,
      id: `redis://${place}`,
      name: `${protocol}//${username === '' ? '' : `${username}@`}${place}`,
    };
  } catch {
    throw invalid('write a % in its user or password as %25');
  }
}
