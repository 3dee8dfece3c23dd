/** Calls the JSON interface of an etcd process that conclave has started. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { connectIn } from './socket-file.js';

/** etcd answers a change of its members only once that is committed. */
const ANSWER_MS_MAX = 5000;

export interface EtcdPlace {
  readonly folder: string;
  readonly socket: string;
}

export interface MemberList {
  /** A member has no name until it has started. */
  readonly members?: readonly {
    readonly ID: string;
    readonly name?: string;
    readonly peerURLs: readonly string[];
  }[];
}

/** Rejects with the error of etcd, or because it does not answer. */
export async function callEtcd<Answer>(
  place: EtcdPlace,
  path: string,
  body: object = {},
  timeoutMs: number = ANSWER_MS_MAX,
): Promise<Answer> {
  const socket = await connectIn(place.folder, place.socket);
  const signal = AbortSignal.timeout(timeoutMs);
  const sent = request({ method: 'POST', path: `/v3/${path}`, createConnection: () => socket, signal });
  // A failure after the response has begun shows when that is read.
  sent.on('error', () => undefined).end(JSON.stringify(body));
  try {
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    const answer = (await json(response)) as Answer & { readonly error?: string; readonly message?: string };
    if (response.statusCode === 200) return answer;
    // Since etcd 3.6, the text is only in `message`.
    throw new Error(answer.message ?? answer.error ?? `status ${response.statusCode}`);
  } finally {
    socket.destroy();
  }
}

export async function isEtcdLeader(place: EtcdPlace, timeoutMs?: number): Promise<boolean> {
  type Status = { readonly leader?: string; readonly header?: { readonly member_id?: string } };
  const { header, leader } = await callEtcd<Status>(place, 'maintenance/status', {}, timeoutMs);
  return leader !== undefined && leader === header?.member_id;
}
