/**
 * CLIENT TRACKING, TRACKINGINFO, CACHING and GETREDIR: nodes do not track what their clients cache, so
 * tracking is always off and cannot be turned on.
 */
import {
  type BinaryString,
  ErrorReply,
  MapReply,
  OK,
  type Reply,
  SetReply,
} from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { parseInteger } from '../../../store/commands/integers.js';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../../store/errors.js';

const NOT_OFFERED = new ErrorReply(
  'NOTSUPPORTED client-side caching is not supported: read without CLIENT TRACKING',
);
const NOT_TRACKING = new ErrorReply(
  'ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled',
);
const FLAGS: ReadonlySet<string> = new Set(['BCAST', 'OPTIN', 'OPTOUT', 'NOLOOP']);
const NO_REDIRECTION = -1;

export function tracking([mode = '', ...options]: readonly BinaryString[]): Reply {
  for (let at = 0; at < options.length; at += 1) {
    const option = upperCase(options[at] ?? '');
    const value = options[at + 1];
    if (FLAGS.has(option)) continue;
    if (value === undefined || (option !== 'REDIRECT' && option !== 'PREFIX')) return SYNTAX_ERROR;
    if (option === 'REDIRECT' && parseInteger(value) === null) return NOT_AN_INTEGER;
    at += 1;
  }
  const name = upperCase(mode);
  if (name === 'ON') return NOT_OFFERED;
  return name === 'OFF' ? OK : SYNTAX_ERROR;
}

export function trackingInformation(): Reply {
  return new MapReply([
    ['flags', new SetReply(['off'])],
    ['redirect', NO_REDIRECTION],
    ['prefixes', []],
  ]);
}

export function caching(): Reply {
  return NOT_TRACKING;
}

export function redirection(): Reply {
  return NO_REDIRECTION;
}
