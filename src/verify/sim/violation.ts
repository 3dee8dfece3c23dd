/** The violation of an invariant, which is what simulations look for. */

export class ViolationError extends Error {
  override readonly name = 'ViolationError';

  constructor(
    /** The name of the invariant, as printed by `conclave sim`. */
    readonly invariant: string,
    message: string,
    /** What a scenario shows instead of `message`, which cannot be reworded because it is part of the digests of saved runs. */
    readonly explanation: string = message,
  ) {
    super(message);
  }
}

export interface Violation {
  readonly invariant: string;
  /** Describes what happened in one sentence. */
  readonly message: string;
  /** Virtual milliseconds since the start of the run. */
  readonly timeMs: number;
}
