/** The options of an address: `?a=1&b=2` in a URL, and `,a=1,b=2` in a connection string of .NET. */

import { CA_PLACEHOLDER } from '../api/environment.js';

/** These belong to the former server: its secrets, its users, the way to it, and the certificates that it demanded of clients. */
const OF_SERVER =
  /passw|pwd|secret|token|credential|(access|api)_?key|sentinel|^(auth|pass|host)\b|^(user(name)?|port|addr|path|ssl_?host|service_?name)$|^ssl_(cert|key)file$|local_(cert|pk)/i;
const AUTHORITY = /(^|[_[.]|ssl|tls)ca_?(certs?|file)\]?$/i;

/**
 * Options that tune a client, or choose a place within the server. Any other may name another server, a file or a class to load. The end
 * of a name says what it is, as in `pool_size` and `pool_class`.
 */
const HARMLESS: readonly RegExp[] = [
  /^(stream|group|consumer|db(index)?|(default)?database|(global_)?(key_?)?prefix|namespace|(client_?|connection)?name)=([\w.:{}-]|%(3a|7b|7d))+$/i,
  /^\w*(timeout|interval|delay|backoff|retry|retries|attempts|size|connections|conns|keep_?alive|lifetime|idle_?time)(_?ms)?=(-?\d+(\.\d+)?[a-z]{0,2}|true|false)$/i,
  /^(protocol|family|ssl|tls|ssl_check_hostname|skip_verify|(ssl\[)?verify_peer(_name)?\]?|decode_responses|abortConnect|allowAdmin|lazy|persistent|auto_setup|delete_after_(ack|reject))=(\d|true|false)$/i,
  /^(ssl_cert_reqs=(cert_)?(none|optional|required)|encoding=utf-?8)$/i,
];

export interface Options {
  /** For a template, with the first separator; empty if none is kept. */
  readonly text: string;
  /** The names of those that `text` lacks, and of those that it has although their effect is unknown. */
  readonly dropped: readonly string[];
  readonly unknown: readonly string[];
}

/** `written` is empty, or begins with its separator. */
export function optionsIn(written: string): Options {
  const words = split(written).flatMap((option) => option.trim() || []);
  // A word without a value may be the rest of a password.
  const all = words.filter(
    (one) => one.includes('=') || !words.some((other) => OF_SERVER.test(nameOf(other))),
  );
  const isDropped = (option: string): boolean => OF_SERVER.test(nameOf(option)) || /^[^=]*=$/.test(option);
  const kept = all
    .filter((option) => !isDropped(option))
    .map((option) => option.replace(/^ssl_ca_(path|data)=/, 'ssl_ca_certs='))
    .map((option) =>
      AUTHORITY.test(nameOf(option))
        ? `${nameOf(option)}=${CA_PLACEHOLDER}`
        : option.replaceAll(/[$\p{Cc}]/gu, encodeURIComponent),
    );
  // Only Python has these options, and it ignores the variables by which other programs trust the cluster.
  const verifies = kept.some((one) => one.startsWith('ssl_')) && !/ssl_cert_reqs=(cert_)?none/i.test(written);
  const options = new Set([...kept, ...(verifies ? [`ssl_ca_certs=${CA_PLACEHOLDER}`] : [])]);
  return {
    text: options.size === 0 ? '' : written.charAt(0) + [...options].join(separatorOf(written)),
    dropped: all.filter(isDropped).map(nameOf),
    unknown: kept.filter((option) => !isHarmless(option)).map(nameOf),
  };
}

/** Whether a file that comes with a clone may choose all of them. */
export function areHarmless(written: string): boolean {
  return split(written).every(isHarmless);
}

function isHarmless(option: string): boolean {
  const name = nameOf(option);
  const isOwnAuthority =
    option === `${name}=${CA_PLACEHOLDER}` && /^[\w.[\]]+$/.test(name) && AUTHORITY.test(name);
  return isOwnAuthority || HARMLESS.some((pattern) => pattern.test(option));
}

function split(written: string): readonly string[] {
  return written.slice(1).split(separatorOf(written));
}

function separatorOf(written: string): string {
  return written.startsWith(',') ? ',' : '&';
}

function nameOf(option: string): string {
  return option.replace(/=.*/s, '');
}
