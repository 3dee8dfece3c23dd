/** Finds nodes that should take part in their cluster but do not, and clusters that have lost quorum. */

import { errorMessage, hasCode, UserError } from '../../../base/errors/user-error.js';
import { identityOf } from '../../../base/process/process-identity.js';
import { durationText } from '../../../base/text/duration.js';
import { longScriptsIn } from '../../../contracts/liveness/script-files.js';
import { processName } from '../../../contracts/members/proxy-name.js';
import { describeLongScript, type LongScript } from '../../../contracts/report/long-script.js';
import { isLongPause } from '../../../contracts/report/process-report.js';
import { clusterOption } from '../../api/clusters.js';
import { killScriptCommand } from '../../api/status.js';
import { answerTimeoutMs } from '../../api/timeouts.js';
import { describeOtherVersion } from '../../api/upgrade.js';
import { ensureGateway, GATEWAY } from '../attached/gateway.js';
import { describeOverlaps } from '../attached/shared-keys.js';
import { refuseOldProcesses } from '../processes/old-processes.js';
import { kindOf, upgradeCommand } from '../registry/cluster-kind.js';
import { type ClusterRecord, isBeingChanged, readableRecords, roleIn } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { readLock } from '../registry/operation-lock.js';
import { isQuorumUnknown } from '../state/observed-node.js';
import { otherEndpointVersions, otherVersionsOf } from '../state/other-versions.js';
import {
  membersAmong,
  type ObservedNode,
  observeNodes,
  reportsOf,
  settledAmong,
  warningsAmong,
} from '../state/status.js';
import {
  canServe,
  describeTroubles,
  groupTroubles,
  healCommand,
  remediesFor,
  type Trouble,
  type TroubledNodes,
  troubleOf,
} from '../state/trouble.js';
import type { Examination, Problem } from './findings.js';
import { describeFullMemory } from './memory.js';
import { shardProblems } from './shard-problems.js';

const KINDS = {
  crashed: 'crashed node',
  paused: 'paused node',
  locked: 'wrong password',
  refusing: 'silent node',
  silent: 'silent node',
  unseen: 'out of sight',
  isolated: 'isolated node',
  recovering: 'recovering node',
} as const satisfies Readonly<Record<Exclude<Trouble, 'stopped' | 'failing'>, string>>;

/** A node that was stopped on purpose is not a problem; a cluster without quorum is. */
export async function findTroubledNodes(home: Home, { earlier }: Examination): Promise<readonly Problem[]> {
  const problems = await Promise.all(
    readableRecords(home).map(async (record) => {
      // Earlier findings say why these cannot start.
      const failed = earlier.flatMap(({ failedNodes = [], finding }) =>
        finding.cluster === record.name ? failedNodes : [],
      );
      try {
        await refuseOldProcesses(home, record);
        if (!kindOf(record).ownsNodes) await ensureGateway(home, record.name);
      } catch (error) {
        if (hasCode(error, 'UPGRADE_NEEDED'))
          return [
            problem(record, 'other version', error.message.split('\n')[0] ?? '', upgradeCommand(record)),
          ];
        // Without the gateway, nothing is known about the members of etcd.
        return failed.includes(GATEWAY) ? [] : [describeGatewayFailure(record, error)];
      }
      const nodes = await observeNodes(home, record);
      const scripts = longScriptsIn(home.clusterFolder(record.name));
      return [
        ...scripts.map((script) => describeScript(record, script)),
        ...nodes.flatMap((node) => describeNode(record, node, nodes, failed)),
        ...nodes.flatMap((node) => describeFaults(record, node, nodes)),
        ...(scripts.length === 0 ? describePauses(record, nodes) : []),
        ...nodes.flatMap((node) => describeAlarms(record, node)),
        ...[...warningsAmong(nodes), ...describeOverlaps(home, record)].map((warning) =>
          problem(record, 'gateway warning', `"${record.name}": ${warning}`, undefined),
        ),
        ...describeStrays(home, record, nodes, failed),
        ...[...otherVersionsOf(record, reportsOf(nodes)), ...otherEndpointVersions(home, record)].map(
          (other) =>
            problem(
              record,
              'other version',
              describeOtherVersion(record.name, other),
              other.command ?? undefined,
            ),
        ),
        ...describeFullMemory(record, nodes),
        ...describeQuorum(record, nodes, failed),
        ...shardProblems(record, nodes, failed),
      ];
    }),
  );
  return problems.flat();
}

function describeGatewayFailure(record: ClusterRecord, error: unknown): Problem {
  const hint = error instanceof UserError && error.hint !== null ? ` ${error.hint}` : '';
  return problem(record, 'failed node', `${errorMessage(error)}${hint}`.replaceAll('\n', ' '), undefined);
}

function describeNode(
  record: ClusterRecord,
  node: ObservedNode,
  nodes: readonly ObservedNode[],
  failed: readonly string[],
): readonly Problem[] {
  // A warning of the gateway names the cause, which says nothing about the member.
  if (node.obstacle) return [];
  const [group] = groupTroubles(nodes, [node]);
  // What is wrong with a node that is not a member does not matter.
  if (group === undefined || group.trouble === 'stopped' || node.membership !== undefined) return [];
  const { trouble } = group;
  // The finding on the lost quorum names these members.
  if (trouble === 'failing') return [];
  // A node that has made progress while it was asked is only busy.
  if (trouble === 'silent' && Date.now() - (node.progressedAtMs ?? 0) < answerTimeoutMs(record)) return [];
  if (trouble === 'crashed' && isBeingChanged(record, node.member.id)) return [];
  if (
    (trouble === 'crashed' || roleIn(record, node.member.id) === 'proxy') &&
    failed.includes(node.member.id)
  )
    return [];
  // A pid that now belongs to another program is reported separately.
  if (trouble === 'crashed' && node.identity !== null && identityOf(node.identity.pid) !== null) return [];
  const message = `${describeTroubles([group])} in "${record.name}".`;
  return [problem(record, KINDS[trouble], message, commandsFor(record, [group]))];
}

/**
 * Reports injected faults that may have been forgotten. If they isolate the node, that is already a finding.
 */
function describeFaults(
  record: ClusterRecord,
  node: ObservedNode,
  nodes: readonly ObservedNode[],
): readonly Problem[] {
  const faults = node.report?.faults ?? [];
  if (faults.length === 0 || troubleOf(node, nodes) === 'isolated') return [];
  const { id } = node.member;
  const message = `${processName(id)} of "${record.name}" has injected faults: ${faults.join(', ')}.`;
  return [problem(record, 'faulty link', message, healCommand(record, id))];
}

/** The script may be correct, so `--fix` does not end it. */
function describeScript(record: ClusterRecord, script: LongScript): Problem {
  const message = `${script.node} of "${record.name}" ${describeLongScript(script)}. Other requests wait. Ending it changes no data.`;
  return problem(record, 'long script', message, killScriptCommand(clusterOption(record)));
}

/** The reports of an attached cluster all come from one process, its gateway. */
function describePauses(record: ClusterRecord, nodes: readonly ObservedNode[]): readonly Problem[] {
  if (kindOf(record).ownsNodes)
    return nodes.flatMap(({ member: { id }, report }) =>
      describePause(
        record,
        report,
        roleIn(record, id) === 'proxy' ? 'The proxy' : id,
        ` --at ${processName(id)}`,
      ),
    );
  return describePause(record, reportsOf(nodes)[0] ?? null, 'The gateway', '');
}

/** A node that paused answers again, but the next pause may cost the cluster its leader. */
function describePause(
  record: ClusterRecord,
  report: ObservedNode['report'],
  subject: string,
  option: string,
): readonly Problem[] {
  const pauseMs = report?.longestPauseMs ?? null;
  if (!isLongPause(pauseMs, record.electionTimeoutMs)) return [];
  const message = `${subject} of "${record.name}" did not respond for ${durationText(pauseMs)} within the last minute. It was paused or busy, or this machine is overloaded. To see whether a command was the cause, run: conclave exec --cluster ${record.name}${option} SLOWLOG GET`;
  const { finding, repair } = problem(record, 'slow node', message, undefined);
  return [{ finding: { ...finding, isOver: true }, repair }];
}

/** An alarm lasts until someone ends it. */
function describeAlarms(record: ClusterRecord, { member, report }: ObservedNode): readonly Problem[] {
  const alarms = report?.engine === 'etcd' ? report.alarms : [];
  return alarms.map((alarm) => {
    const reason =
      alarm === 'NOSPACE'
        ? 'its database has reached its quota. Delete keys, compact and defragment etcd, then run: etcdctl alarm disarm'
        : 'its data differs from that of other members. Replace it, as the documentation of etcd describes';
    const message = `The cluster "${record.name}" accepts no writes, because of ${member.id}: ${reason}.`;
    return problem(record, 'etcd alarm', message, undefined);
  });
}

/** Nodes here that the cluster may not know, and members that have no process here. */
function describeStrays(
  home: Home,
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  failed: readonly string[],
): readonly Problem[] {
  // They may be about to join or to leave.
  if (readLock(home, record.name)?.stale === false) return [];
  const stray = (id: string, message: string): Problem =>
    problem(record, 'stray node', message, `conclave node remove ${id}${clusterOption(record)}`);
  const ids = nodes.map(({ member }) => member.id);
  const foreign = (membersAmong(nodes, record) ?? []).filter((id) => !ids.includes(id));
  return [
    ...nodes
      .filter(({ member, membership }) => membership === 'none' && !isBeingChanged(record, member.id))
      .filter((node) => !failed.includes(node.member.id))
      .map(({ member: { id } }) =>
        stray(id, `${id} is not a member of "${record.name}", but its files are still here.`),
      ),
    ...foreign.map((id) =>
      stray(id, `${id} is a member of "${record.name}", but conclave has no such node on this machine.`),
    ),
  ];
}

/** A cluster that is down needs no quorum. Remedies for nodes that cannot start are in their own findings. */
function describeQuorum(
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  failed: readonly string[],
): readonly Problem[] {
  const isUp = nodes.some(({ process }) => process === 'running' || process === 'paused');
  if (!isUp || canServe(nodes) || isQuorumUnknown(nodes)) return [];
  const group = record.sharding === undefined ? '' : 'The metadata group of ';
  const message = `${group}"${record.name}" has no quorum: ${describeTroubles(groupTroubles(nodes))}.`;
  const startable = settledAmong(nodes).filter((node) => !failed.includes(node.member.id));
  return [problem(record, 'no quorum', message, commandsFor(record, groupTroubles(nodes, startable)))];
}

function commandsFor(record: ClusterRecord, groups: readonly TroubledNodes[]): string | undefined {
  const commands = remediesFor(record, groups);
  return commands.length === 0 ? undefined : commands.join(' ; ');
}

function problem(
  { name }: ClusterRecord,
  kind: Problem['finding']['kind'],
  message: string,
  command: string | undefined,
): Problem {
  return { finding: { kind, cluster: name, message, remedy: null, command }, repair: null };
}
