/** What `--against` accepts. */
import { etcd } from './etcd.js';
import { redis } from './redis.js';
import type { Rival } from './rival.js';

export const RIVALS = { etcd, redis } as const satisfies Readonly<Record<string, () => Rival>>;

export type RivalName = keyof typeof RIVALS;

export const RIVAL_NAMES = Object.keys(RIVALS) as readonly RivalName[];
