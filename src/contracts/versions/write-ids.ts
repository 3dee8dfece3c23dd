/**
 * How conclave's own client gives a write an id, and asks what became of one whose reply it has lost.
 *
 * - `RAFT ONCE sender number firstOpen command…` runs the command, and the cluster keeps its reply for a while.
 * - `RAFT OUTCOME sender number firstOpen command…` is an _inquiry_. It does not run the command, and answers with an array that has the
 *   reply to the write with this id. If that write was not done, it never will be, and the array has `NEVER_DONE`. An error outside
 *   an array leaves the outcome unknown.
 *
 * Numbers are times in microseconds, so that those of all clients rise together. A client begins at `writeNumberMin` of its node's status.
 *
 * So a client needs no registration. A node without a replica of the shard cannot know which numbers that shard has forgotten. The first write
 * may then get `NUMBER_TOO_LOW`, and is sent again with a higher number. Only a transaction with WATCH cannot be, and fails with TRYAGAIN.
 *
 * The clients of `torture`, `compare` and `bench` stay with one node and use no ids, so that they see the outcomes that an application would.
 */

export const WRITE_IDS_VERSION = 10;

export const ONCE = 'ONCE';
export const OUTCOME = 'OUTCOME';
/** The number of words before the command. */
export const ID_WORDS = 5;

export const NUMBERS_PER_MILLISECOND = 1000;

/** The cluster may have forgotten a write with this number. The error ends with the number to exceed. */
export const NUMBER_TOO_LOW =
  'TRYAGAIN nothing was done, because the number of the write must be higher than ';

/** What an inquiry finds if the write was not done. The write gets the same if it arrives later. */
export const NEVER_DONE = 'TRYAGAIN the write was lost with its node; nothing was done';
