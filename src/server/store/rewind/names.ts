/** What other parts of a node need to recognize a rewind. `handlers.ts` explains its commands. */

/** Each is followed by the id of the rewind, and then by what its comment says. */
export const RewindCommand = {
  /** The header of the plan. */
  Begin: '#REWINDBEGIN',
  /** The number of the part, counted from 1, the most bytes that the stage may have, and the part. */
  Part: '#REWINDPART',
  /**
   * The number of parts, and the revision of the point, which is only for display. Answers the revision of the rewind, or a list of
   * the ranges with a conflict.
   */
  Commit: '#REWINDCOMMIT',
  /** Answers the revision of the rewind if that was committed. Otherwise it answers 0, and the rewind can no longer be committed. */
  Cancel: '#REWINDCANCEL',
} as const;

/** The only key of the internal database that expires. */
export const STAGE_KEY = 'rewind/stage';
