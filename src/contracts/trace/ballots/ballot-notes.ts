/** Accounts for the ballots that a screen names, but that have no row on it. */
import { listed } from '../../../base/text/count.js';
import { ANY_JUMP, isJump, JUMP_WORDS } from './ballot-reasons.js';
import type { BallotRow } from './ballot-rows.js';
import type { BallotTable } from './ballot-table.js';
import { isLaterBallot, proposerOf } from './ballot-text.js';

/**
 * `rows` are all rows of the table, of which the screen shows the last `count`. The screen is taken to show what the acceptors hold too.
 * The notes are sentences without their period.
 */
export function ballotNotes(
  table: BallotTable,
  rows: readonly BallotRow[],
  count: number,
  hasLongCells = false,
): readonly string[] {
  const { acceptors, droppedUpTo, floors, rounds } = table;
  const shown = rows.slice(Math.max(0, rows.length - count));
  const held = Object.values(acceptors).flatMap(({ accepted, promised }) => [accepted ?? [], promised ?? []]);
  const cells = hasLongCells ? shown.flatMap((row) => row.cells) : [];
  const named = [...shown, ...cells].flatMap(({ mentions }) => mentions ?? []);
  const missing = new Set([...held.flat(), ...named]).difference(
    new Set(shown.flatMap(({ ballot, explains }) => [ballot, ...explains])),
  );
  const groups = Object.groupBy(
    [...missing].sort((one, other) => (isLaterBallot(one, other) ? 1 : -1)),
    (ballot) => {
      if (rows.some((row) => row.ballot === ballot)) return 'earlier';
      if (floors.includes(ballot)) return 'floor';
      if (rounds.some(({ request }) => request?.next === ballot)) return 'next';
      return droppedUpTo !== null && !isLaterBallot(ballot, droppedUpTo) ? 'earlier' : 'unseen';
    },
  );
  const { earlier = [], floor = [], next = [], unseen = [] } = groups;
  const origins = [
    ...(earlier.length === 0 ? [] : [`earlier rows have scrolled away, those of ${listed(earlier)} too`]),
    ...(next.length === 0 ? [] : [`${unusedBy(next, acceptors)} in advance, and no request has used that`]),
    ...(unseen.length === 0
      ? []
      : [`the requests for ${listed(unseen)} came while this table was not watching`]),
  ];
  // The row that first had such a high ballot may have scrolled away, with its reason.
  const ballots = shown.map(({ ballot }) => ballot);
  const hasBareJump =
    ballots.some((ballot, at) => isJump(ballot, ballots.slice(0, at))) &&
    !shown.some(({ reasons }) => reasons.some((reason) => reason.startsWith(JUMP_WORDS)));
  return [
    ...(hasBareJump ? [ANY_JUMP] : []),
    ...floor.map(
      (ballot) =>
        `${proposerOf(ballot)} restarted: to keep its old promises, it refuses all ballots below ${ballot}`,
    ),
    ...origins,
  ];
}

/** It names the acceptors that still hold these promises, since the reader finds the ballots in their rows. */
function unusedBy(ballots: readonly string[], acceptors: BallotTable['acceptors']): string {
  const holders = Object.keys(acceptors).filter((node) => ballots.includes(acceptors[node]?.promised ?? ''));
  return `${holders.length === 0 ? 'acceptors' : listed(holders.sort())} had promised ${listed(ballots)}`;
}
