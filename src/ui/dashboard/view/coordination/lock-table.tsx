/** The locks: a row for each holder, and below it as much of its queue as there is room for. */
import { Box } from 'ink';
import { Fragment, type ReactElement } from 'react';
import { LOCKS_LISTED_MAX } from '../../../../base/resp/lock-limits.js';
import { timeOfDay } from '../../../../base/system/date-time.js';
import { formatCount } from '../../../../base/text/count.js';
import { formatUptime } from '../../../../base/text/duration.js';
import { seconds } from '../../../../base/text/figures.js';
import { toPrintable } from '../../../../base/text/printable.js';
import type { Span } from '../../../../base/text/span.js';
import type { LockClaim, LockState } from '../../../../cluster/api/locks.js';
import { type Coordination, isOutdated, leftMsOf } from '../../model/coordination.js';
import { useTheme } from '../theme.js';
import { Cell, Row } from './cell.js';

const TOKEN_COLUMNS = 17;
const BAR_COLUMNS = 8;
const LEASE_COLUMNS = BAR_COLUMNS + 9;
const QUEUE_COLUMNS = 6;
/** A holder that is alive renews long before this. */
const LOW_SHARE = 1 / 3;
/** The title and the names of the columns. */
const HEADING_ROWS = 2;

interface LockTableProps {
  readonly known: Coordination;
  /** Those that pass the filter. */
  readonly locks: readonly LockState[];
  /** Some shards could not be asked. */
  readonly isPartial: boolean;
  readonly width: number;
  readonly height: number;
}

/** The rows that it takes to show everything. */
export function lockRowsOf(locks: readonly LockState[]): number {
  return locks.reduce((rows, { waiters }) => rows + 1 + waiters.length, HEADING_ROWS);
}

export function LockTable({ height, isPartial, known, locks, width }: LockTableProps): ReactElement {
  const room = Math.max(0, height - HEADING_ROWS);
  const shown = locks.slice(0, locks.length > room ? Math.max(0, room - 1) : room);
  const depth = queueDepth(shown, room - locks.length);
  const rest = width - TOKEN_COLUMNS - LEASE_COLUMNS - QUEUE_COLUMNS;
  const name = Math.max(8, Math.floor(0.4 * rest));
  const columns = { name, owner: rest - name };
  return (
    <Box flexDirection="column" width={width} height={height} flexShrink={0} overflow="hidden">
      <Row>
        <Cell text="LOCKS" dim width={7} />
        <Cell {...summaryOf(known, locks, isPartial)} width={width - 7} />
      </Row>
      {locks.length > 0 && (
        <Row>
          <Cell text="NAME" dim width={name} />
          <Cell text="TOKEN" dim width={TOKEN_COLUMNS} />
          <Cell text="LEASE" dim width={LEASE_COLUMNS} />
          <Cell text="QUEUE" dim width={QUEUE_COLUMNS} />
          <Cell text="OWNER" dim width={columns.owner} />
        </Row>
      )}
      {shown.map((lock) => (
        <Fragment key={lock.name}>
          <ClaimRow lock={lock} place={0} known={known} columns={columns} />
          {lock.waiters.slice(0, depth).map(({ owner }, before) => (
            <ClaimRow key={owner} lock={lock} place={before + 1} known={known} columns={columns} />
          ))}
        </Fragment>
      ))}
      {shown.length < locks.length && (
        <Cell text={`and ${locks.length - shown.length} more; / filters by name`} dim width={width} />
      )}
    </Box>
  );
}

/** How many waiters of each lock fit into `rows`. */
function queueDepth(locks: readonly LockState[], rows: number): number {
  let left = rows;
  for (let depth = 0; ; depth += 1) {
    const next = locks.filter(({ waiters }) => waiters.length > depth).length;
    left -= next;
    if (next === 0 || left < 0) return depth;
  }
}

function summaryOf(known: Coordination, shown: readonly LockState[], isPartial: boolean): Span {
  const { failure, locks, readMs } = known;
  if (locks === null)
    return failure === null ? { text: 'asking the cluster', dim: true } : { text: failure, colour: 'yellow' };
  if (isOutdated(known))
    return { text: `as of ${timeOfDay(readMs)}: ${failure ?? 'no answer since'}`, colour: 'yellow' };
  if (locks.length === 0 && !isPartial)
    return { text: 'none is held. In a shell, try: conclave lock demo -- sleep 60', dim: true };
  const held = locks.filter(({ holder }) => holder !== null).length;
  const waiters = locks.reduce((total, lock) => total + lock.waiters.length, 0);
  const parts = [
    `${held} held, ${formatCount(waiters, 'waiter')}${isPartial ? ' in the shards that serve' : ''}`,
    ...(locks.length < LOCKS_LISTED_MAX ? [] : [`only the first ${locks.length} are listed`]),
    ...(shown.length === locks.length ? [] : [`${shown.length} shown by the filter`]),
  ];
  return { text: parts.join('; ') };
}

interface ClaimRowProps {
  readonly lock: LockState;
  /** 0: the holder. From 1 on: in the queue. */
  readonly place: number;
  readonly known: Coordination;
  readonly columns: { readonly name: number; readonly owner: number };
}

function ClaimRow({ columns, known, lock, place }: ClaimRowProps): ReactElement {
  const { holder, name, waiters } = lock;
  const isWaiter = place > 0;
  const claim = (isWaiter ? waiters[place - 1] : holder) ?? null;
  const dim = isWaiter || isOutdated(known);
  return (
    <Row>
      <Cell text={isWaiter ? '' : toPrintable(name)} bold={!dim} dim={dim} width={columns.name} />
      <Cell
        text={isWaiter ? `waiter ${place}` : `${holder?.token ?? 'free'}`}
        dim={dim}
        width={TOKEN_COLUMNS}
      />
      <Box width={LEASE_COLUMNS} flexShrink={0}>
        {claim !== null && <Lease leftMs={leftMsOf(claim, known)} ttlMs={claim.ttlMs} dim={dim} />}
      </Box>
      <Cell
        text={isWaiter || waiters.length === 0 ? '' : `${waiters.length}`}
        dim={dim}
        width={QUEUE_COLUMNS}
      />
      <Cell text={claim === null ? '' : ownerText(claim)} dim={dim} width={columns.owner} />
    </Row>
  );
}

/** The value of a candidate says more than its owner, so it comes first. */
function ownerText({ owner, value }: LockClaim): string {
  return value === null ? toPrintable(owner) : `${toPrintable(value)} (${toPrintable(owner)})`;
}

interface LeaseProps {
  readonly leftMs: number;
  readonly ttlMs: number;
  readonly dim: boolean;
}

function Lease({ dim, leftMs, ttlMs }: LeaseProps): ReactElement {
  const { barEmpty, barFull } = useTheme().glyphs;
  const share = Math.min(1, leftMs / ttlMs);
  const full = Math.ceil(share * BAR_COLUMNS);
  const bar = barFull.repeat(full) + barEmpty.repeat(BAR_COLUMNS - full);
  const time = leftMs < 60_000 ? seconds(leftMs, 1, 's') : formatUptime(leftMs);
  return (
    <>
      <Cell text={bar} colour={share < LOW_SHARE ? 'red' : 'green'} dim={dim} width={BAR_COLUMNS + 1} />
      <Cell text={time} dim={dim} width={LEASE_COLUMNS - BAR_COLUMNS - 1} />
    </>
  );
}
