/** What a Paxos acceptor remembers of one key, and the words in which every screen, page and transcript says it. */

/** Ballots are texts such as `17.n2`, and values are printable. */
export interface Acceptor {
  readonly promised: string | null;
  /** The ballot of the newest acceptance. */
  readonly accepted: string | null;
  /** Null if nothing was accepted, or that the key does not exist. */
  readonly value: string | null;
}

export interface AcceptorWords {
  /** As in `2.n3`. */
  readonly promised: string;
  /** As in `"red" in 1.n1`. */
  readonly accepted: string;
  /** For little room, as in `1.n1=red`; null if nothing was accepted, or if that is not known. */
  readonly pair: string | null;
}

const NOTHING = 'nothing';
export const UNSEEN = '?';

/** `acceptor` is undefined if it was not seen. `shorten` cuts the value, so that the ballot stays in sight. */
export function acceptorWords(
  acceptor: Acceptor | undefined,
  shorten = (value: string): string => value,
): AcceptorWords {
  if (acceptor === undefined) return { promised: UNSEEN, accepted: UNSEEN, pair: null };
  const { accepted, promised } = acceptor;
  const value = acceptor.value === null ? null : shorten(acceptor.value);
  return {
    promised: promised ?? NOTHING,
    accepted: accepted === null ? NOTHING : `${valueWords(value)} in ${accepted}`,
    pair: accepted === null ? null : `${accepted}=${value ?? 'none'}`,
  };
}

/** A deletion proposes that the key does not exist, and so does a read of a missing key. */
export function valueWords(value: string | null): string {
  if (value === null) return '(no key)';
  // A value with escapes has its quotes already.
  return value.startsWith('"') ? value : `"${value}"`;
}
