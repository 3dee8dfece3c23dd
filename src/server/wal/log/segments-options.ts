/** Settings shared by the segments of a log. */

import type { Log } from '../../../base/host/log.js';
import type { GroupId } from '../../../protocols/consensus/types.js';
import type { Clock } from '../clock.js';
import type { FileSystem } from '../files/file-system.js';
import type { SegmentCatalog } from './segment-catalog.js';

export interface SegmentsOptions {
  readonly fileSystem: FileSystem;
  readonly clock: Clock;
  readonly folder: string;
  readonly groupId: GroupId;
  readonly segmentBytes: number;
  /** See `FileSystem.bootId`. */
  readonly bootId: string | null;
  /** Batches are acknowledged once they are written: see `BackgroundSync`. */
  readonly isBackground: boolean;
  readonly catalog: SegmentCatalog;
  readonly log?: Log | undefined;
  /** Receives errors of background work; may be called more than once. */
  readonly onFailure: (error: unknown) => void;
}
