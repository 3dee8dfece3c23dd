/** Makes nodes write snapshots, one after the other, because they may share a disk. */

import { UserError } from '../../../base/errors/user-error.js';
import { processName } from '../../../contracts/members/proxy-name.js';
import { readFields } from '../../../contracts/report/fields.js';
import { SNAPSHOT_FIELDS, type SnapshotReport } from '../../../contracts/report/snapshot-report.js';
import type { Backend } from '../../api/backend.js';
import { ClientError, explainClientError, isOperatingError } from '../../api/client-error.js';
import { clusterOption } from '../../api/clusters.js';
import type { NodeFailure, Patience } from '../../api/control.js';
import { type KeysBackend, withOwnKeys } from './own-keys.js';

/** A node that answers at all may need this long for gigabytes on a slow disk. */
const WRITING_MS_MAX = 600_000;

interface Seen {
  readonly id: string;
  readonly reachable?: boolean;
}

export interface SnapshotBackend
  extends KeysBackend,
    Pick<Backend, 'engine' | 'name' | 'needsOption' | 'resolve' | 'traits'> {
  describe(
    timeoutMs: number,
  ): Promise<{ readonly nodes: readonly Seen[]; readonly endpoint?: { readonly proxy?: Seen } }>;
}

export interface TakenSnapshots {
  readonly nodes: readonly (SnapshotReport & { readonly id: string })[];
  readonly failed: readonly NodeFailure[];
}

/** `patience` is for the first answer of the nodes; writing may take longer. */
export async function takeSnapshots(
  backend: SnapshotBackend,
  selector: string,
  { signal = new AbortController().signal, timeoutMs }: Patience,
  progress: { update(text: string): void; clear(): void },
): Promise<TakenSnapshots> {
  if (!backend.traits.hasOwnData) throw notTaken(backend);
  const ids = await backend.resolve([selector], timeoutMs);
  const status = await backend.describe(timeoutMs);
  const nodes: (SnapshotReport & { id: string })[] = [];
  const failed: NodeFailure[] = [];
  for (const [place, id] of ids.entries()) {
    progress.update(`${processName(id)} writes a snapshot (${place + 1} of ${ids.length}) …`);
    try {
      const node = [...status.nodes, status.endpoint?.proxy].find((one) => one?.id === id);
      if (node?.reachable !== true) throw await backend.explain(SILENT, [id], null);
      const report = await takeSnapshot(backend, id, signal);
      // The log of the proxy is shortened too, because it has copies of the values.
      if (selector !== 'all' || node !== status.endpoint?.proxy) nodes.push({ id, ...report });
    } catch (error) {
      if (!isOperatingError(error)) throw error;
      const { code, hint, message } = explainClientError(error);
      failed.push({ id, code, hint, message });
    }
  }
  progress.clear();
  return { nodes, failed };
}

function takeSnapshot(backend: SnapshotBackend, id: string, signal: AbortSignal): Promise<SnapshotReport> {
  const options = { nodes: [id], timeoutMs: WRITING_MS_MAX };
  return withOwnKeys(backend, options, signal, async (keys) =>
    readFields(SNAPSHOT_FIELDS, await keys.send(['SNAPSHOT'])),
  );
}

/** What keeps the node from answering is added to it. */
const SILENT = new ClientError('UNREACHABLE', 'it wrote no snapshot', 'run the command again');

function notTaken(backend: SnapshotBackend): UserError {
  const { engine, name } = backend;
  return new UserError(
    'NOT_SUPPORTED',
    `The data of "${name}" is in ${engine}, which takes its snapshots itself.`,
    `To save the data in a file: conclave backup FILE${clusterOption(backend)}`,
  );
}
