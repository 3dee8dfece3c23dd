/** The seventh view: locks with their holders, leases and queues, and the latest changes of keys. */
import { Box, Text } from 'ink';
import { type ReactElement, useEffect, useMemo, useState, useSyncExternalStore } from 'react';
import { timeOfDay } from '../../../../base/system/date-time.js';
import { toPrintable } from '../../../../base/text/printable.js';
import { wrapWords } from '../../../../base/text/text-width.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import type { ChangeChoice } from '../../control/change-choice.js';
import type { Coordination } from '../../model/coordination.js';
import { passesFilter } from '../../model/filter.js';
import { type Outage, outageOf } from '../../model/outage.js';
import type { CoordinationFeed } from '../../source.js';
import { Lines } from '../lines.js';
import { useTheme } from '../theme.js';
import type { ViewProps } from '../view-props.js';
import { Cell } from './cell.js';
import { changeLines } from './change-lines.js';
import { LockTable, lockRowsOf } from './lock-table.js';

const LOCKS_SHARE = 0.6;
/** With fewer locks, the changes do not move up and down with every waiter. */
const LOCKS_SHARE_MIN = 0.4;

type LocksProps = ViewProps & { readonly choice: ChangeChoice };

export function LocksView(view: LocksProps): ReactElement {
  const { coordination } = view.source;
  if (coordination !== undefined) return <LiveLocks {...view} feed={coordination} />;
  return <Text dimColor>A replay has no record of locks and changes.</Text>;
}

function LiveLocks({
  choice,
  feed,
  height,
  state,
  ui,
  width,
}: LocksProps & { readonly feed: CoordinationFeed }): ReactElement {
  const isFrozen = ui.frozen !== null;
  const { glyphs } = useTheme();
  const hasWatch = ENGINES[state.engine].hasSharedLog;
  const outage = useMemo(() => outageOf(state.stopped, state.shards), [state.stopped, state.shards]);
  const read = useCoordination(feed, isFrozen, hasWatch, outage.serving);
  const { failure, note } = outage;
  const known = failure === null ? read : { ...read, failure, watch: { failure } };
  const passes = (name: string): boolean => ui.filter === '' || passesFilter(toPrintable(name), ui.filter);
  const locks = (known.locks ?? []).filter(({ name }) => passes(name));
  const changes = known.changes.filter((one) => one.type === 'gap' || one.key === null || passes(one.key));
  useEffect(() => choice.list(changes));
  // biome-ignore lint/correctness/useExhaustiveDependencies: Another filter or cluster has other rows.
  useEffect(() => choice.release(), [choice, ui.filter, state.identity]);
  const listed = choice.held ?? { changes, position: null };
  const notes = [
    ...(note === null ? [] : wrapWords(note, width)),
    ...(hasWatch ? [] : ['No changes to show: Paxos orders each key separately, so it has no watch.']),
    ...(isFrozen ? [`This view has no history: it stays at ${timeOfDay(known.nowMs)}.`] : []),
  ];
  const rows = Math.max(0, height - notes.length);
  const wanted = Math.min(LOCKS_SHARE * rows, Math.max(LOCKS_SHARE_MIN * rows, lockRowsOf(locks)));
  const lockRows = hasWatch ? Math.ceil(Math.min(wanted, locks.length === 0 ? 1 : rows)) : rows;
  const room = { width, height: Math.max(0, rows - lockRows - 1) };
  return (
    <Box flexDirection="column">
      <Box flexDirection="column" gap={1}>
        <LockTable known={known} locks={locks} isPartial={note !== null} width={width} height={lockRows} />
        {hasWatch && <Lines lines={changeLines(known.watch, listed, room, glyphs.ellipsis)} {...room} />}
      </Box>
      {notes.map((text) => (
        <Cell key={text} text={text} dim width={width} />
      ))}
    </Box>
  );
}

/** While the dashboard is frozen, it keeps what it knew, or else the first answers. */
function useCoordination(
  feed: CoordinationFeed,
  isFrozen: boolean,
  hasWatch: boolean,
  shards: Outage['serving'],
): Coordination {
  useEffect(() => feed.follow(shards), [feed, shards]);
  const newest = useSyncExternalStore(feed.subscribe, feed.current);
  const [held, hold] = useState<Coordination | null>(null);
  const hasChanges = newest.watch !== null && !('progress' in newest.watch);
  if (isFrozen && held === null && newest.locks !== null && (hasChanges || !hasWatch)) hold(newest);
  if (!isFrozen && held !== null) hold(null);
  return held ?? newest;
}
