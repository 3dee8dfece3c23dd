/** What a gateway finds out about members of etcd that refuse their status to its user. */

import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';
import { afterEach, expect, it } from 'vitest';
import { METHODS, type MemberStatus } from '../../../../src/contracts/etcd/messages.js';
import { failureOf } from '../../../../src/server/etcd/client/call-failure.js';
import type { EtcdClient } from '../../../../src/server/etcd/client/etcd-client.js';
import { networkTransport } from '../../../../src/server/etcd/client/transport.js';
import { MemberStatuses } from '../../../../src/server/etcd/members/member-status.js';

const FORBIDDEN = failureOf({ status: 7, text: 'etcdserver: permission denied', isUnsent: false });
const servers: Server[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** As a member of etcd 3.5 writes it, among much else. */
function metricsOf(isLeader: boolean): string {
  return [
    '# TYPE etcd_mvcc_db_total_size_in_bytes gauge',
    'etcd_mvcc_db_total_size_in_bytes 2.147483648e+09',
    'etcd_server_has_leader 1',
    `etcd_server_is_leader ${isLeader ? 1 : 0}`,
    'etcd_server_is_learner 0',
    'etcd_server_proposals_applied_total 41',
    'etcd_server_proposals_committed_total 42',
    'etcd_server_version{server_version="3.5.30"} 1',
    '',
  ].join('\n');
}

/** Serves a text as metrics. Returns the endpoint. */
async function serve(text: string, requested = (): void => undefined): Promise<string> {
  const server = createServer((_, response) => {
    requested();
    response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(text));
  });
  servers.push(server);
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A client whose user may only ask for the members. `termOf` gets an endpoint; null: it does not answer. */
function clientOf(
  ids: Readonly<Record<string, bigint>>,
  termOf: (endpoint: string) => number | null,
): EtcdClient {
  const askAt = async (endpoint: string, method: unknown): Promise<object> => {
    if (method !== METHODS.memberList) return FORBIDDEN;
    const raftTerm = termOf(endpoint);
    const header = { memberId: ids[endpoint] ?? 0n, revision: 1, raftTerm };
    return raftTerm === null ? { type: 'notDone', reason: 'unreachable' } : { header, members: [] };
  };
  // The time limit for the metrics grows with the round trip. A busy machine would miss that of a near member.
  return { askAt, roundTripMsTo: () => 10_000 } as unknown as EtcdClient;
}

const ask = (statuses: MemberStatuses, endpoint: string): Promise<MemberStatus | null> =>
  statuses.ask(endpoint);

it('comes from their metrics, and the leader from its own', async () => {
  const [leader, follower] = [await serve(metricsOf(true)), await serve(metricsOf(false))];
  const client = clientOf({ [leader]: 1n, [follower]: 2n }, () => 3);
  const statuses = new MemberStatuses(client, networkTransport({ certificates: {} }), () => 0);
  expect(await ask(statuses, leader)).toMatchObject({
    ...{ leader: 1n, raftTerm: 3, raftIndex: 42, raftAppliedIndex: 41 },
    ...{ dbSizeBytes: 2 ** 31, version: '3.5.30', isLearner: false },
  });
  expect(await ask(statuses, follower)).toMatchObject({ header: { memberId: 2n }, leader: 1n });
});

it('does not name the leader of another term', async () => {
  const [leader, follower] = [await serve(metricsOf(true)), await serve(metricsOf(false))];
  let term = 3;
  const statuses = new MemberStatuses(
    clientOf({ [leader]: 1n, [follower]: 2n }, () => term),
    networkTransport({ certificates: {} }),
    () => 0,
  );
  await ask(statuses, leader);
  term = 4;
  expect(await ask(statuses, follower)).toMatchObject({ raftTerm: 4, leader: 0n });
  // The term changes while the metrics are read.
  const changing = new MemberStatuses(
    clientOf({ [leader]: 1n }, () => (term += 1)),
    networkTransport({ certificates: {} }),
    () => 0,
  );
  expect(await ask(changing, leader)).toMatchObject({ raftTerm: 5, leader: 0n });
});

it('shows that they answer, even without metrics', async () => {
  const other = await serve('not found');
  expect(
    await ask(
      new MemberStatuses(
        clientOf({ [other]: 1n }, () => 3),
        networkTransport({ certificates: {} }),
        () => 0,
      ),
      other,
    ),
  ).toMatchObject({
    ...{ raftTerm: 3, leader: 0n, version: '' },
  });
  const silent = new MemberStatuses(
    clientOf({}, () => null),
    networkTransport({ certificates: {} }),
    () => 0,
  );
  expect(await ask(silent, other)).toBeNull();
});

it('reads the metrics again when they are old', async () => {
  let requests = 0;
  const endpoint = await serve(metricsOf(true), () => {
    requests += 1;
  });
  let nowMs = 0;
  const statuses = new MemberStatuses(
    clientOf({ [endpoint]: 1n }, () => 3),
    networkTransport({ certificates: {} }),
    () => nowMs,
  );
  for (nowMs of [0, 100, 200, 5000]) await ask(statuses, endpoint);
  expect(requests).toBe(2);
});
