/** The findings of `doctor` and their repairs. */

import { READ_HINT, UserError } from '../../../base/errors/user-error.js';
import { NewerFormatError } from '../../../contracts/versions/newer-format.js';
import type { Finding, FindingKind } from '../../api/clusters.js';
import { withNodesInSight } from '../processes/out-of-sight.js';
import type { Home } from '../registry/home.js';

const LOCK_WAIT_MS = 2000;

/** A finding with its repair; null if the user has to act. */
export interface Problem {
  readonly finding: Omit<Finding, 'fixed'>;
  readonly repair: (() => Promise<void>) | null;
  /** Nodes that cannot start because of this problem. */
  readonly failedNodes?: readonly string[];
}

/** What the searches of one examination share. */
export interface Examination {
  /** The findings so far. */
  readonly earlier: readonly Problem[];
  /** Called with what is being checked, to show progress. */
  readonly onProgress: (text: string) => void;
}

const KINDS_BY_CODE: Readonly<Record<string, FindingKind>> = {
  HOME_NOT_READABLE: 'no permission',
  HOME_NOT_WRITABLE: 'no permission',
  NO_PROCESS_TABLE: 'no permission',
  HOME_TOO_NEW: 'newer data',
  DATA_TOO_NEW: 'newer data',
  BAD_CERTIFICATE: 'bad certificate',
  DISK_READ_ONLY: 'read-only disk',
};

/**
 * Whatever keeps `doctor` from checking is a finding too, so that it is not mistaken for health. Rethrows
 * bugs.
 */
export function problemOfError(error: unknown, cluster: string | null): Problem {
  if (!(error instanceof UserError || error instanceof NewerFormatError)) throw error;
  const kind = KINDS_BY_CODE[error.code] ?? 'damaged file';
  const hint = error.code === 'HOME_NOT_READABLE' ? READ_HINT : error.hint;
  const message = hint === null ? error.message : `${error.message} ${hint}`;
  return { finding: { kind, cluster, message, remedy: null }, repair: null };
}

/** Wraps `action` so that it runs while no other operation works on the cluster. */
export function underLock(home: Home, cluster: string, action: () => Promise<void>): () => Promise<void> {
  return () => withNodesInSight(home, cluster, 'doctor', { timeoutMs: LOCK_WAIT_MS }, action);
}
