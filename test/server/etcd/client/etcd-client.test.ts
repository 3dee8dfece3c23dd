/** How a client logs in to members that do not all know the same tokens. */

import { expect, it, onTestFinished } from 'vitest';
import { METHODS } from '../../../../src/contracts/etcd/messages.js';
import { type CallFailure, failureOf } from '../../../../src/server/etcd/client/call-failure.js';
import { EtcdClient } from '../../../../src/server/etcd/client/etcd-client.js';
import { eventually } from '../../../eventually.js';
import { REAL_TIME } from '../real-time.js';
import { type ReceivedCall, respond, startServer } from './grpc-server.js';

const EMPTY = Buffer.alloc(0);
const TOKEN = 'first';

/** Accepts these tokens, and issues one only while it knows any. Returns its endpoint. */
async function startMember(tokens: ReadonlySet<string>): Promise<string> {
  const answer = ({ headers, stream }: ReceivedCall): void => {
    if (headers[':path'] === METHODS.authenticate.path) {
      if (tokens.size > 0) respond(stream, Buffer.from(`\x12${String.fromCharCode(TOKEN.length)}${TOKEN}`));
    } else if (tokens.has(String(headers.token))) respond(stream, EMPTY);
    else respond(stream, EMPTY, { 'grpc-status': '16', 'grpc-message': 'etcdserver: invalid auth token' });
  };
  return `http://127.0.0.1:${(await startServer(answer)).port}`;
}

function clientOf(endpoints: readonly string[]): EtcdClient {
  const access = { endpoints, prefix: '', user: 'app', password: 'secret', certificates: {} };
  const client = new EtcdClient(access, { id: null, save: () => undefined }, REAL_TIME);
  onTestFinished(() => client.close());
  return client;
}

async function callAt(client: EtcdClient, endpoint: string): Promise<CallFailure | 'done'> {
  const answer = await client.askAt(endpoint, METHODS.memberList, {}, 20_000);
  return 'type' in answer ? answer : 'done';
}

it('a member that has forgotten the token, as after a restart, does not keep the client from the others', async () => {
  const known = new Set([TOKEN]);
  const [first, second] = [await startMember(known), await startMember(new Set([TOKEN]))];
  const client = clientOf([first, second]);
  for (const endpoint of [first, second]) {
    await eventually(async () => expect(await callAt(client, endpoint)).toBe('done'));
  }
  expect(client.endpoint).toBe(first);
  known.clear();
  expect(await callAt(client, first)).toMatchObject({ reason: 'token' });
  expect(await callAt(client, second)).toBe('done');
  expect(client.endpoint).toBe(second);
  known.add(TOKEN);
  await eventually(async () => expect(await callAt(client, first)).toBe('done'));
  expect(client.endpoint).toBe(first);
});

it.each(['auth: revision in header is old', 'etcdserver: revision of auth store is old'])(
  '"%s" asks for a new token',
  (text) => {
    expect(failureOf({ status: 2, text, isUnsent: false })).toEqual({ type: 'notDone', reason: 'token' });
  },
);
