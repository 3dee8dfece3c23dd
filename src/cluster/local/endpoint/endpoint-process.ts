/** Adds, starts, stops and removes the endpoint of a cluster. The caller holds the operation lock. */

import { isDeepStrictEqual } from 'node:util';
import { attempt, hasCode, UserError } from '../../../base/errors/user-error.js';
import { packageVersion } from '../../../base/system/package-version.js';
import { DRAIN_TIMES } from '../../../contracts/draining/draining.js';
import { clusterOption, type UpResult } from '../../api/clusters.js';
import type { EndpointChoice } from '../../api/endpoint.js';
import { type EndpointStatus, endpointState } from '../../api/status.js';
import { partnerIn, recordProcess } from '../launch/launch.js';
import { clusterListeningOn, describeReservation, nameListener, stopAdvice } from '../ports/port-owners.js';
import { PORT_ATTEMPTS_MAX, Ports } from '../ports/ports.js';
import { settledProcessesOf, stopNodes } from '../processes/stop-nodes.js';
import {
  type ClusterRecord,
  proxyOf,
  readableRecords,
  requireClusterRecord,
} from '../registry/cluster-record.js';
import {
  ENDPOINT,
  type EndpointSettings,
  endpointAfter,
  endpointFile,
  IN_USE,
  knownEndpoint,
  LISTENING,
  NO_SUCH_ADDRESS,
  newPortHint,
  readEndpoint,
  writeEndpoint,
} from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { firstPortOf, LOOPBACK, portsOf } from '../registry/node-ports.js';
import { endpointStatus } from '../state/endpoint-status.js';

const GRACE_MS = DRAIN_TIMES.totalMs + 1000;

/** Throws if the endpoint cannot listen where the request says. Call it before anything is started or changed. */
export async function checkEndpointPlace(
  home: Home,
  name: string,
  { bind, endpoint, port }: EndpointChoice,
): Promise<void> {
  if (endpoint === false) return;
  const present = knownEndpoint(home, name);
  const address = bind ?? present?.bind;
  // The present port may be in use by the endpoint itself.
  const newPort = port === present?.port ? undefined : port;
  if (newPort === undefined && bind === undefined) return;
  const place = { bind: address, port: newPort ?? 0 };
  const records = readableRecords(home);
  const owner = records.find(({ members }) => members.flatMap(portsOf).includes(place.port));
  const obstacle = owner === undefined ? await home.machine.obstacleAt(place) : IN_USE;
  if (obstacle === null) return;
  if (NO_SUCH_ADDRESS.includes(obstacle))
    throw noSuchAddress(address, 'Choose one that it has, or 0.0.0.0 for all of them.');
  if (obstacle !== IN_USE)
    throw new UserError(
      'PORT_FORBIDDEN',
      `You may not listen on port ${port} (${obstacle}).`,
      'Choose another port.',
    );
  const user = clusterListeningOn(home, place.port, name);
  const reason =
    owner === undefined ? `${nameListener(user)} is listening there` : describeReservation(home, place.port);
  const advice =
    user === null ? `To see which program it is: lsof -nP -iTCP:${port} -sTCP:LISTEN` : stopAdvice(user);
  throw new UserError(
    'PORT_TAKEN',
    `Port ${port} is taken: ${reason}. Nothing was started.`,
    owner === undefined ? `Choose another port, or free this one. ${advice}` : 'Choose another port.',
  );
}

function noSuchAddress(bind: string | undefined, hint: string): UserError {
  return new UserError(
    'BAD_ADDRESS',
    `The endpoint cannot listen on ${bind ?? LOOPBACK}: this machine has no such address.`,
    hint,
  );
}

/** Like `arrangeEndpoint`, but also replaces an endpoint that hangs or is outdated, and says what was done. */
export async function changeEndpoint(
  home: Home,
  record: ClusterRecord,
  choice: EndpointChoice,
  { isNew, isOutdated }: { readonly isNew: boolean; readonly isOutdated: boolean },
): Promise<{ readonly status: EndpointStatus | null; readonly change: UpResult['endpointChange'] }> {
  const before = isNew ? null : await stopHungEndpoint(home, record);
  if (isOutdated) await stopEndpoint(home, record.name);
  await arrangeEndpoint(home, record, choice);
  const status = await endpointStatus(home, record);
  return { status, change: changeBetween(before, status) };
}

function changeBetween(
  before: EndpointStatus | null,
  after: EndpointStatus | null,
): UpResult['endpointChange'] {
  if (after === null) return before === null ? undefined : 'removed';
  if (before === null || before.pid === null) return 'started';
  if (before.pid !== after.pid) return 'restarted';
  return before.process === 'paused' ? 'resumed' : undefined;
}

/** What is not chosen stays as it is. If the endpoint cannot start with a change, it keeps its settings. */
export async function arrangeEndpoint(
  home: Home,
  record: ClusterRecord,
  choice: EndpointChoice,
): Promise<void> {
  const { name } = record;
  if (choice.endpoint === false) return removeEndpoint(home, name);
  const present = readEndpoint(home, name);
  const wanted = endpointAfter(present, choice);
  if (wanted === null) return;
  if (isDeepStrictEqual(wanted, present)) return startEndpoint(home, name);
  const { bind, port, standalone } = wanted;
  // Clients ask what the server is when they connect, so they must connect again. The endpoint of a deleted folder may still run too.
  await stopEndpoint(home, name);
  if (port === undefined) return addEndpoint(home, record, { bind, standalone });
  try {
    writeEndpoint(home, name, { bind, port, standalone });
    await startEndpoint(home, name);
  } catch (error) {
    if (present !== null) {
      writeEndpoint(home, name, present);
      await tryStartEndpoint(home, name);
    }
    throw error;
  }
}

/** Resolves once the endpoint accepts connections, or at once if the cluster has none. */
export async function startEndpoint(home: Home, cluster: string): Promise<void> {
  const settings = readEndpoint(home, cluster);
  if (settings === null) return;
  const { bind, port } = settings;
  new Ports(home, cluster).claim([port]);
  const alive = (await settledProcessesOf(home, cluster, [ENDPOINT])).get(ENDPOINT)?.[0];
  if (alive !== undefined && home.machine.signalProcess(alive, 'SIGCONT')) return;
  const answer = (await home.machine.obstacleAt(settings)) ?? (await launch(home, cluster));
  if (answer === LISTENING) return;
  await stopEndpoint(home, cluster);
  if (NO_SUCH_ADDRESS.includes(answer))
    throw noSuchAddress(
      bind,
      `To serve only this machine: conclave up${clusterOption(home.named(cluster))} --bind ${LOOPBACK}`,
    );
  const problem = `The endpoint of "${cluster}" did not start`;
  if (answer !== IN_USE) {
    throw new UserError('ENDPOINT_FAILED', `${problem}.`, `See ${home.nodeLogFile(cluster, ENDPOINT)}`);
  }
  const user = clusterListeningOn(home, port, cluster);
  throw new UserError(
    'PORT_TAKEN',
    `${problem}: ${nameListener(user)} uses port ${port}.`,
    `${user === null ? '' : `${stopAdvice(user)}\n`}${newPortHint(home.named(cluster), settings)}`,
  );
}

/** Stops an endpoint that runs but does not answer, so that it can be started again. Resolves with its status before that. */
export async function stopHungEndpoint(home: Home, record: ClusterRecord): Promise<EndpointStatus | null> {
  const status = await endpointStatus(home, record);
  if (status !== null && endpointState(status) === 'no answer') await stopEndpoint(home, record.name);
  return status;
}

/** For work on nodes, which must not fail because of the endpoint. `status` and `doctor` report one that did not start. */
async function tryStartEndpoint(home: Home, cluster: string): Promise<void> {
  await startEndpoint(home, cluster).catch((error: unknown) => {
    if (!(error instanceof UserError)) throw error;
  });
}

/** For starts that do not read the project's file. They cannot know whether it is still trusted, so they open nothing for it. */
export async function resumeEndpoint(
  home: Home,
  { isOpenedByProject, name }: ClusterRecord,
): Promise<undefined> {
  if (!isOpenedByProject) await tryStartEndpoint(home, name);
}

export async function stopEndpoint(home: Home, cluster: string): Promise<void> {
  await stopNodes(home, cluster, [ENDPOINT], GRACE_MS);
}

/** It gets the first free port after that of the first node. */
async function addEndpoint(
  home: Home,
  { members, name }: ClusterRecord,
  settings: Omit<EndpointSettings, 'port'>,
): Promise<void> {
  const ports = new Ports(home, name, members.flatMap(portsOf));
  for (let attempt = 1; ; attempt += 1) {
    const port = await ports.next(firstPortOf(members));
    writeEndpoint(home, name, { ...settings, port });
    try {
      return await startEndpoint(home, name);
    } catch (error) {
      if (!hasCode(error, 'PORT_TAKEN') || attempt === PORT_ATTEMPTS_MAX) throw error;
    }
  }
}

async function removeEndpoint(home: Home, cluster: string): Promise<void> {
  await stopEndpoint(home, cluster);
  home.machine.remove(home.nodeFolder(cluster, ENDPOINT));
}

/** Resolves with what the new process prints; empty if it ends or hangs instead. */
async function launch(home: Home, cluster: string): Promise<string> {
  const logFile = home.nodeLogFile(cluster, ENDPOINT);
  const proxy = attempt(() => proxyOf(requireClusterRecord(home, cluster))) ?? undefined;
  const partner = proxy === undefined ? undefined : partnerIn(home, cluster, proxy);
  const { answer, identity } = await home.machine.startEndpoint(
    endpointFile(home, cluster),
    logFile,
    partner,
  );
  if (identity !== null) recordProcess(home, cluster, ENDPOINT, identity, packageVersion());
  return answer;
}
