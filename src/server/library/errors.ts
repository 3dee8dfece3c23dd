/** The errors of `conclave/raft` after which a core can continue. */

/** A message or an entry has lost its data, or bytes cannot be decoded. Nothing was changed. */
export class EncodingError extends Error {
  override readonly name = 'EncodingError';
}

/** A follower cannot catch up, because its leader was created without an option. */
export class MissingOptionError extends Error {
  override readonly name = 'MissingOptionError';
}
