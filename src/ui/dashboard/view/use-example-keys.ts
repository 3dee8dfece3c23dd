/** Reads a few of the cluster's own keys, with which the ring shows what a change of the members has moved. */
import { useMemo } from 'react';
import type { BinaryString } from '../../../base/resp/reply.js';
import type { DashboardSource } from '../source.js';
import { usePolled } from './use-polled.js';
import type { ViewProps } from './view-props.js';

type ReadKeys = NonNullable<DashboardSource['readKeys']>;

const SCANNED_KEYS = 200;
/** A page may be empty although the scan goes on. */
const PAGES_MAX = 5;
const RANDOM_KEYS = 64;

/** Reads once for each `change`, or until database 0 has a key. Null until the first answer, and if there is no change or no way to read. */
export function useExampleKeys(
  { source: { readKeys }, state, ui }: ViewProps,
  change: object | null,
): readonly BinaryString[] | null {
  const hasShards = state.shards !== null;
  const ask = useMemo(() => {
    if (readKeys === undefined || change === null) return null;
    let keys: readonly BinaryString[] = [];
    return async (): Promise<readonly BinaryString[]> => {
      if (keys.length === 0) keys = await (hasShards ? drawKeys(readKeys) : scanKeys(readKeys));
      return keys;
    };
  }, [readKeys, change, hasShards]);
  return usePolled(ask, '', ui.frozen === null);
}

async function scanKeys(read: ReadKeys): Promise<readonly BinaryString[]> {
  const keys = new Set<BinaryString>();
  let cursor = '0';
  for (let page = 0; page < PAGES_MAX && keys.size < SCANNED_KEYS; page += 1) {
    const reply = await read(0, ['SCAN', cursor, 'COUNT', String(SCANNED_KEYS)]);
    const [next, found] = reply as readonly [BinaryString, readonly BinaryString[]];
    for (const key of found) keys.add(key);
    cursor = next;
    if (cursor === '0') break;
  }
  return [...keys].sort();
}

/** A scan goes through the shards in order, so its first keys would all be from one of them. */
async function drawKeys(read: ReadKeys): Promise<readonly BinaryString[]> {
  const keys = new Set<BinaryString>();
  for (let draw = 0; draw < RANDOM_KEYS; draw += 1) {
    const key = await read(0, ['RANDOMKEY']);
    if (typeof key !== 'string') break;
    keys.add(key);
  }
  return [...keys].sort();
}
