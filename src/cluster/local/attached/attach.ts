/** Registers an etcd cluster that others operate, and ends that again. */

import { randomBytes, randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { hasCode, UserError } from '../../../base/errors/user-error.js';
import type { EtcdAccess } from '../../../contracts/configuration/configuration.js';
import { enclosingPrefixes, otherOwnerIn } from '../../../contracts/etcd/prefixes.js';
import { versionFor } from '../../../contracts/versions/formats.js';
import {
  type AttachRequest,
  type AttachResult,
  checkClusterName,
  clusterExists,
  clusterOption,
} from '../../api/clusters.js';
import type { Patience } from '../../api/control.js';
import type { ClusterStatus } from '../../api/status.js';
import { quorumRead } from '../../client/quorum-read.js';
import { Ports } from '../ports/ports.js';
import { withNodesInSight } from '../processes/out-of-sight.js';
import { stopGraceMs, stopNodes } from '../processes/stop-nodes.js';
import { arrangeCertificates } from '../registry/certificates.js';
import { removalCommand } from '../registry/cluster-kind.js';
import {
  type AttachedRecord,
  type ClusterRecord,
  readClusterRecord,
  requireClusterRecord,
} from '../registry/cluster-record.js';
import { PREFIX } from '../registry/etcd-settings.js';
import type { Home } from '../registry/home.js';
import { removeCluster, saveClusterRecord } from '../registry/registry.js';
import { writeWhole } from '../registry/write-whole.js';
import { findBasePort } from '../settings/settings-sources.js';
import { chooseTiming } from '../start/election-timing.js';
import { findEtcdAdvice } from '../state/etcd-advice.js';
import { observeLocalNodes } from '../state/status.js';
import { AttachedBackend } from './attached-backend.js';
import { checkEndpoint } from './check-endpoint.js';
import { GATEWAY } from './gateway.js';
import { ownedByOther, refuseOverlap } from './shared-keys.js';

/** For a member that is down, or behind a firewall. */
const ENDPOINT_MS_MAX = 3000;
const PASSWORD_FILE = 'etcd-password';

/** Throws if no member of etcd can be used, and leaves nothing behind then. */
export async function attach(home: Home, request: AttachRequest, patience: Patience): Promise<AttachResult> {
  const { name } = request;
  checkClusterName(name);
  const problems = await checkEndpoints(request);
  await withNodesInSight(home, name, 'attach', patience, async () => {
    const existing = readClusterRecord(home, name);
    if (existing !== null) throw clusterExists(name, removalCommand(existing));
    if (request.port !== undefined) await new Ports(home, name).require(request.port);
    saveAttachment(home, await recordOf(home, usableFirst(request, problems)), request);
  });
  try {
    // A gateway that starts writes under its prefix, so what the addresses show is refused first. Later, the ids of etcd are known.
    refuseOverlap(home, name);
    await checkUser(home, request, patience);
    refuseOverlap(home, name);
    const describe = (): Promise<ClusterStatus> => openAttached(home, name).describe(patience.timeoutMs);
    let status = await describe();
    if (await addOtherMembers(home, name, status, patience)) status = await describe();
    const unrelated = await removeUnrelated(home, name, patience);
    if (unrelated.length > 0) status = await describe();
    const advice = await findEtcdAdvice(home, name);
    return {
      status: withPrefixWarning(status, request.etcd.prefix ?? PREFIX),
      problems: [...problems, ...unrelated],
      port: openAttached(home, name).nodes[0]?.clientPort ?? 0,
      ...(advice.length > 0 && { advice }),
    };
  } catch (error) {
    await detach(home, name, patience);
    throw error;
  }
}

/** The gateway pins the cluster that answers at the first endpoint. */
export function usableFirst(request: AttachRequest, problems: AttachResult['problems']): AttachRequest {
  const failing = problems.map(({ endpoint }) => endpoint);
  const endpoints = [...request.etcd.endpoints.filter((url) => !failing.includes(url)), ...failing];
  return { ...request, etcd: { ...request.etcd, endpoints } };
}

export function saveAttachment(home: Home, record: ClusterRecord, { name, password }: AttachRequest): void {
  saveClusterRecord(home, record);
  arrangeCertificates(home, record);
  if (password !== undefined) writeWhole(home, passwordFile(home, name), password);
}

function openAttached(home: Home, name: string): AttachedBackend {
  return new AttachedBackend(home, requireClusterRecord(home, name));
}

/** A later attachment on another machine may not notice this one. A shorter prefix that ends within a word of this one is too unlikely. */
export function prefixWarning(prefix: string): string | null {
  const other = enclosingPrefixes(prefix).find((one) => one.endsWith('/') || !prefix.endsWith('/'));
  if (other === undefined) return null;
  return `The prefix "${prefix}" overlaps the prefix "${other}". Make sure that no one attaches this etcd with that one.`;
}

function withPrefixWarning(status: ClusterStatus, prefix: string): ClusterStatus {
  const warning = prefixWarning(prefix);
  return warning === null ? status : { ...status, warnings: [...(status.warnings ?? []), warning] };
}

/** Throws if etcd rejects the user, or if the prefix belongs to another cluster. */
export async function checkUser(
  home: Home,
  { etcd, name }: AttachRequest,
  { timeoutMs }: Patience,
): Promise<void> {
  const keys = await openAttached(home, name).keys({ nodes: null, consistency: 'linearizable', timeoutMs });
  try {
    await keys.send(quorumRead('etcd'));
  } catch (error) {
    const other = hasCode(error, 'MISCONF') ? otherOwnerIn(error.message) : null;
    if (other !== null) throw ownedByOther(name, etcd.prefix ?? PREFIX, other);
    throw hasCode(error, 'NOPERM') ? explainRejection(error, etcd) : error;
  } finally {
    keys.close();
  }
}

function explainRejection(
  { message }: UserError,
  { prefix = PREFIX, user }: AttachRequest['etcd'],
): UserError {
  if (user === undefined) {
    return new UserError(
      'NOPERM',
      'This etcd requires a user.',
      'Give one: --user NAME --password-file FILE',
    );
  }
  return message.includes('password')
    ? new UserError(
        'WRONG_PASSWORD',
        `etcd rejected the user "${user}" or its password.`,
        'Nothing was attached.',
      )
    : new UserError(
        'NOPERM',
        `The etcd user "${user}" may not read keys that start with "${prefix}".`,
        `Grant it that: etcdctl role grant-permission ROLE readwrite ${prefix} --prefix`,
      );
}

/**
 * The user may have named only some of the members. Restarts the gateway if it can reach others, too, at the addresses that etcd
 * has for them. Returns whether it has.
 */
async function addOtherMembers(
  home: Home,
  name: string,
  { nodes }: ClusterStatus,
  patience: Patience,
): Promise<boolean> {
  const silent = nodes.filter(({ reachable }) => !reachable);
  const access = requireClusterRecord(home, name).attached?.access;
  if (access === undefined) return false;
  const protocol = new URL(access.endpoints[0] ?? '').protocol;
  const others = [...new Set(silent.map(({ host, port }) => `${protocol}//${host}:${port}`))].filter(
    (endpoint) => !access.endpoints.includes(endpoint) && URL.canParse(endpoint),
  );
  const reasons = await Promise.all(others.map((one) => checkEndpoint(one, access, ENDPOINT_MS_MAX)));
  const found = others.filter((_, place) => reasons[place] === null);
  if (found.length > 0) await changeEndpoints(home, name, patience, (urls) => [...urls, ...found]);
  return found.length > 0;
}

/** Forgets the endpoints at which the gateway has found another cluster. */
async function removeUnrelated(
  home: Home,
  name: string,
  patience: Patience,
): Promise<AttachResult['problems']> {
  const [gateway] = await observeLocalNodes(home, requireClusterRecord(home, name), patience.timeoutMs);
  const unrelated = gateway?.report?.engine === 'etcd' ? gateway.report.unrelated : [];
  if (unrelated.length > 0) {
    await changeEndpoints(home, name, patience, (urls) => urls.filter((url) => !unrelated.includes(url)));
  }
  return unrelated.map((endpoint) => ({ endpoint, reason: 'a different etcd cluster answers there' }));
}

/** Stops the gateway, so that it starts with the new ones. */
function changeEndpoints(
  home: Home,
  name: string,
  patience: Patience,
  change: (endpoints: readonly string[]) => readonly string[],
): Promise<void> {
  return withNodesInSight(home, name, 'attach', patience, async () => {
    const record = requireClusterRecord(home, name);
    const { attached } = record;
    if (attached === undefined) return;
    const access = { ...attached.access, endpoints: change(attached.access.endpoints) };
    await stopNodes(home, name, [GATEWAY], stopGraceMs(record));
    saveClusterRecord(home, { ...record, attached: { ...attached, access } });
  });
}

/** Stops the gateway and forgets the cluster, whose data stays as it is. Throws `NOT_ATTACHED`. */
export async function detach(home: Home, name: string, patience: Patience): Promise<void> {
  requireClusterRecord(home, name);
  await withNodesInSight(home, name, 'detach', { ...patience, onlySignals: true }, async () => {
    const record = requireClusterRecord(home, name);
    if (record.attached === undefined) {
      throw new UserError(
        'NOT_ATTACHED',
        `conclave itself started the nodes of "${name}", so there is nothing to detach.`,
        `To stop them: conclave down${clusterOption(home.named(name))}`,
      );
    }
    await stopNodes(home, name, [GATEWAY], stopGraceMs(record), 0);
    removeCluster(home, name);
  });
}

/** The endpoints that cannot be used, with the reason. Throws if that is all of them. */
export async function checkEndpoints(request: AttachRequest): Promise<AttachResult['problems']> {
  const access = accessOf(request, null);
  const reasons = await Promise.all(
    access.endpoints.map(async (endpoint) => ({
      endpoint,
      reason: await checkEndpoint(endpoint, access, ENDPOINT_MS_MAX),
    })),
  );
  const problems = reasons.flatMap(({ endpoint, reason }) => (reason === null ? [] : [{ endpoint, reason }]));
  if (problems.length < reasons.length) return problems;
  throw new UserError(
    'UNREACHABLE',
    `No member of etcd can be used. ${describeProblems(problems)}.`,
    'Nothing was attached.',
  );
}

/** Names the endpoints with the same problem together. */
function describeProblems(problems: AttachResult['problems']): string {
  const reasons = [...new Set(problems.map(({ reason }) => reason))];
  return reasons
    .map((reason) => {
      const same = problems.filter((problem) => problem.reason === reason);
      return `${same.map(({ endpoint }) => endpoint).join(', ')}: ${reason}`;
    })
    .join('. ');
}

function accessOf({ etcd }: AttachRequest, passwordFile: string | null): EtcdAccess {
  const {
    caFile = null,
    certificateFile = null,
    endpoints,
    keyFile = null,
    passwordSource,
    prefix = PREFIX,
    user = null,
  } = etcd;
  return {
    endpoints,
    prefix,
    prefixOrigin: etcd.prefix === undefined ? 'default' : 'given',
    caFile,
    certificateFile,
    keyFile,
    user,
    passwordFile,
    ...(passwordSource && { passwordSource }),
  };
}

function passwordFile(home: Home, name: string): string {
  return join(home.nodeFolder(name, GATEWAY), PASSWORD_FILE);
}

export async function recordOf(home: Home, request: AttachRequest): Promise<AttachedRecord> {
  const { clientPassword, isGatewayKept, isStandalone, name, password } = request;
  const ports = new Ports(home, name, [request.port]);
  const members = await ports.forNodes([GATEWAY], findBasePort(home, process.env), false);
  const { electionTimeoutMs, heartbeatMs } = chooseTiming('normal', undefined, request.electionTimeoutMs);
  return {
    version: versionFor('cluster', {}),
    name,
    clusterId: randomUUID(),
    clusterSecret: randomBytes(32).toString('hex'),
    engine: 'etcd',
    members: members.map((member) => ({
      ...member,
      clientPort: request.port ?? member.clientPort,
      role: 'voter',
    })),
    attached: {
      access: accessOf(request, password === undefined ? null : passwordFile(home, name)),
      isGatewayKept,
      ...(isStandalone && { isStandalone }),
    },
    ...(clientPassword !== undefined && { password: clientPassword }),
    ...request.tls,
    hasParts: true,
    heartbeatMs,
    electionTimeoutMs,
    ephemeral: false,
    portsFixed: false,
    formed: true,
    createdMs: home.machine.wallMs(),
  };
}
