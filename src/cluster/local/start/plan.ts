/** Decides what a start does. Everything here is pure, and the plan is plain data. */

import { UserError } from '../../../base/errors/user-error.js';
import { STORED_SETTINGS } from '../../../contracts/settings/cluster-settings.js';
import {
  clusterExists,
  clusterOption,
  type Difference,
  notStartedHere,
  type UpRequest,
  type UpResult,
} from '../../api/clusters.js';
import { kindOf, removalCommand, upgradeCommand } from '../registry/cluster-kind.js';
import { type CommonRecord, isNode, isProxyArranged, roleIn } from '../registry/cluster-record.js';
import {
  ASPECTS,
  type Aspect,
  appliesAtRestart,
  differingAspects,
  isApplicable,
  reasonFor,
  remedyFor,
} from './differences.js';
import { type Existing, type Observed, unfinishedLoad } from './observe.js';
import { editedData, removedKeys } from './project-edits.js';
import { type ResolvedSettings, resolveSettings } from './resolve-settings.js';
import { fieldsOf, type Shape, shapeOf } from './shape.js';

type RecordChanges = Partial<CommonRecord> & { readonly etcdProgram?: string };

/** What depends on whether the cluster exists. */
interface NodesPlan {
  readonly outcome: UpResult['outcome'];
  /** What changes in the record before the nodes start. */
  readonly changes: RecordChanges;
  /** The names of the settings in `changes`, except that of the endpoint, which has steps of its own. */
  readonly changedKeys: readonly string[];
  /** The nodes to start. */
  readonly nodes: readonly string[];
  /** The files to load; null if no load is due. A load that was killed starts over, even without files. */
  readonly data: readonly string[] | null;
  /** Flags that make the start fail. */
  readonly refused: readonly Difference[];
  /** Keys of the project's file, without which the start continues. */
  readonly unapplied: readonly Difference[];
}

export interface StartPlan extends NodesPlan, Pick<ResolvedSettings, 'shape' | 'endpoint'> {
  /** The nodes to stop before all else. */
  readonly stopping: readonly string[];
  readonly upgradesData: boolean;
  /** Whether the start waits until the cluster serves. */
  readonly waits: boolean;
  /** Whether the proxy joins, leaves or is repaired, as `shape` says. */
  readonly arrangesProxy: boolean;
  /** `resume` only starts the endpoint that the cluster has. `replace` restarts it even if its settings stay. */
  readonly endpointStep: 'resume' | 'arrange' | 'replace';
  /** What changes in the record once the start has succeeded. */
  readonly finalChanges: RecordChanges;
  /** A start that has waited for the cluster is also the last step of a recovery. */
  readonly endsRecovery: boolean;
  /** See `UpResult`. */
  readonly ignored: readonly string[];
}

/** Throws usage errors for a request that makes no sense. */
export function planStart(request: UpRequest, observed: Observed): StartPlan {
  const { hasOtherRelease, isEndpointOutdated, isEndpointRunning, isStopped, record } = observed;
  if (record?.attached !== undefined) throw notStartedHere(record);
  if (record !== null && request.isNew) throw clusterExists(record.name, removalCommand(record));
  if (record !== null && request.purpose === 'wake' && observed.hasEarlierData) throw notUpgraded(record);
  const resolved = resolveSettings(request, observed);
  const { endpoint, lacking, marks, shape } = resolved;
  const plan =
    record === null
      ? planCreation(request, resolved)
      : planChanges(request, { ...observed, record }, resolved);

  const known = record?.lacking ?? [];
  const ignored = lacking.filter((name) => !known.includes(name));
  const changes: RecordChanges = {
    ...plan.changes,
    ...marks,
    ...(marks.hasProjectPassword && shape.password === undefined && { hasProjectPassword: false }),
    ...(ignored.length > 0 && { lacking: [...known, ...ignored] }),
  };
  const { purpose } = request;
  const isWaking = purpose === 'wake';
  const startsForUser = (isWaking || purpose === 'dev') && isStopped && !isEndpointRunning;
  const changesProxy = !isWaking && !isProxyArranged({ ...record, ...shape });
  const waits = request.wait || plan.data !== null || changesProxy;
  return {
    ...plan,
    shape,
    endpoint,
    ignored,
    stopping: [],
    changes: {
      ...changes,
      // The endpoint is still open, so a start that fails must leave the mark for the next one.
      ...(record?.isOpenedByProject && { isOpenedByProject: true }),
      ...(startsForUser && { dev: { users: [], stopsAfterLast: true } }),
    },
    upgradesData: isStopped && observed.hasEarlierData === true,
    waits,
    arrangesProxy: waits && !isWaking,
    // While nodes are outdated too, all processes are left to `upgrade`.
    endpointStep: isWaking ? 'resume' : isEndpointOutdated && !hasOtherRelease ? 'replace' : 'arrange',
    finalChanges: {
      ...changes,
      ...projectAfter(request, observed),
      isResting: undefined,
      ...(purpose === undefined && { dev: undefined }),
      ...(!isWaking && { hasLostPower: undefined }),
    },
    endsRecovery: request.wait,
  };
}

/** The release that wrote the data may refuse it after a start, so only a user who asks for one gets it. */
function notUpgraded(record: Existing['record']): UserError {
  return new UserError(
    'UPGRADE_NEEDED',
    `"${record.name}" is stopped, and has the data of an earlier release. Nothing was done.`,
    `Use that release, or upgrade the data for good: conclave up${clusterOption(record)}`,
  );
}

function planCreation({ settings }: UpRequest, { shape }: ResolvedSettings): NodesPlan {
  const nodes = Array.from({ length: shape.nodes }, (_, position) => `n${position + 1}`);
  const data = settings.data?.length ? settings.data : null;
  return { outcome: 'created', changes: {}, changedKeys: [], nodes, data, refused: [], unapplied: [] };
}

function planChanges(
  request: UpRequest,
  existing: Existing,
  { shape, unapplied }: ResolvedSettings,
): NodesPlan {
  const { down, etcdProgram, isStopped, record } = existing;
  const { settings } = request;
  const own = shapeOf(record);
  const givenOf = ({ keys }: Aspect): readonly string[] => keys.filter((key) => settings[key] !== undefined);
  const differing = differingAspects(own, shape);
  const applied = differing.filter((aspect) => isApplicable(aspect, isStopped));
  const refused = differing
    .filter((aspect) => !applied.includes(aspect))
    .map((aspect) => ({
      key: givenOf(aspect)[0] ?? aspect.keys[0],
      reason: reasonFor(record, aspect, own, shape),
      hint: remedyFor(record, aspect, shape, 'flag'),
    }))
    .concat(otherRefusals(request, existing, shape));
  // A choice that changes nothing now must still be stored, since it keeps a later default away.
  const stored = STORED_SETTINGS.map(({ field }) => field).filter((field) => shape[field] !== own[field]);
  const isLoading = unfinishedLoad(request, existing) !== undefined;
  const isCompleted = down.some((id) => roleIn(record, id) !== 'proxy');
  return {
    outcome: isStopped ? 'restarted' : isCompleted ? 'completed' : 'already running',
    changes: {
      ...fieldsOf(shape, [...applied.flatMap(({ fields }) => fields), ...stored]),
      ...(etcdProgram && { etcdProgram }),
    },
    changedKeys: [
      ...applied.flatMap((aspect) => (givenOf(aspect).length > 0 ? givenOf(aspect) : aspect.keys[0])),
      ...(settings['etcd-binary'] === undefined ? [] : ['etcd-binary']),
    ].filter((key) => key !== 'endpoint'),
    nodes: down,
    data: isLoading ? (settings.data ?? record.data ?? []) : null,
    refused,
    unapplied: [
      ...unapplied.filter(({ isRemoved }) => isRemoved),
      ...(isLoading ? [] : editedData(request, existing)),
      ...unapplied.filter(({ isRemoved }) => !isRemoved),
    ],
  };
}

function otherRefusals(
  { settings }: UpRequest,
  { hasOtherRelease, record }: Existing,
  shape: Shape,
): Difference[] {
  const refused: Difference[] = [];
  if (settings['etcd-binary'] !== undefined && !kindOf(record).runsEtcd)
    refused.push({
      key: 'etcd-binary',
      reason: `The cluster "${record.name}" does not run etcd, so it needs no etcd program.`,
      hint: 'Leave out --etcd-binary, or create another cluster: conclave up --engine etcd --cluster NAME',
    });
  // Other releases may not tell a proxy what became of its writes.
  if (hasOtherRelease && shape.keepsConnections && record.members.every(isNode))
    refused.push({
      key: 'keep-connections',
      reason: `The cluster "${record.name}" runs another version of conclave, so it cannot keep connections yet.`,
      hint: `Upgrade it first: ${upgradeCommand(record)}`,
    });
  return refused;
}

/** The record keeps a removed key for as long as its default waits for a start after a stop. */
function projectAfter(request: UpRequest, observed: Observed): Pick<CommonRecord, 'project'> {
  const summary = request.project?.summary;
  const waiting = observed.isStopped ? [] : ASPECTS.filter(appliesAtRestart).flatMap(({ keys }) => keys);
  const pending = removedKeys(request, observed).filter((key) => waiting.includes(key));
  return summary === undefined ? {} : { project: { ...summary, keys: [...summary.keys, ...pending] } };
}
