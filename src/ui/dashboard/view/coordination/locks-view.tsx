/** The seventh view: locks with their holders, leases and queues, and the latest changes of keys. */
import { Box, Text } from 'ink';
import { type ReactElement, useEffect, useState, useSyncExternalStore } from 'react';
import { toPrintable } from '../../../../base/text/printable.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import { timeOfDay } from '../../../terminal/time-of-day.js';
import type { Coordination } from '../../model/coordination.js';
import { passesFilter } from '../../model/filter.js';
import type { CoordinationFeed } from '../../source.js';
import type { ViewProps } from '../view-props.js';
import { Cell } from './cell.js';
import { ChangeList } from './change-list.js';
import { LockTable, lockRowsOf } from './lock-table.js';

/** From this width on, the changes stand beside the locks. */
const WIDE_COLUMNS = 150;
const LOCKS_SHARE = 0.6;
/** With fewer locks, the changes do not move up and down with every waiter. */
const LOCKS_SHARE_MIN = 0.4;

export function LocksView(view: ViewProps): ReactElement {
  const { coordination } = view.source;
  if (coordination !== undefined) return <LiveLocks {...view} feed={coordination} />;
  return <Text dimColor>A replay has no record of locks and changes.</Text>;
}

function LiveLocks({
  feed,
  height,
  state,
  ui,
  width,
}: ViewProps & { readonly feed: CoordinationFeed }): ReactElement {
  const isFrozen = ui.frozen !== null;
  const known = useCoordination(feed, isFrozen);
  const passes = (name: string): boolean => ui.filter === '' || passesFilter(toPrintable(name), ui.filter);
  const locks = (known.locks ?? []).filter(({ name }) => passes(name));
  const changes = known.changes.filter((one) => one.type === 'gap' || one.key === null || passes(one.key));
  const hasWatch = ENGINES[state.engine].hasSharedLog;
  const notes = [
    ...(hasWatch ? [] : ['No changes to show: Paxos orders each key separately, so it has no watch.']),
    ...(isFrozen ? [`This view has no history: it stays at ${timeOfDay(known.nowMs)}.`] : []),
  ];
  const rows = Math.max(0, height - notes.length);
  const isBeside = hasWatch && width >= WIDE_COLUMNS;
  const lockColumns = isBeside ? Math.floor(LOCKS_SHARE * width) : width;
  const wanted = Math.min(LOCKS_SHARE * rows, Math.max(LOCKS_SHARE_MIN * rows, lockRowsOf(locks)));
  const lockRows = hasWatch && !isBeside ? Math.ceil(wanted) : rows;
  return (
    <Box flexDirection="column">
      <Box flexDirection={isBeside ? 'row' : 'column'} gap={1}>
        <LockTable known={known} locks={locks} width={lockColumns} height={lockRows} />
        {hasWatch && (
          <ChangeList
            watch={known.watch}
            changes={changes}
            width={isBeside ? width - lockColumns - 1 : width}
            height={isBeside ? rows : Math.max(0, rows - lockRows - 1)}
          />
        )}
      </Box>
      {notes.map((text) => (
        <Cell key={text} text={text} dim width={width} />
      ))}
    </Box>
  );
}

/** While the dashboard is frozen, it keeps what it knew, or else the first answer. */
function useCoordination(feed: CoordinationFeed, isFrozen: boolean): Coordination {
  useEffect(() => feed.follow(), [feed]);
  const newest = useSyncExternalStore(feed.subscribe, feed.current);
  const [held, hold] = useState<Coordination | null>(null);
  if (isFrozen && held === null && newest.locks !== null) hold(newest);
  if (!isFrozen && held !== null) hold(null);
  return held ?? newest;
}
