/** What a member of etcd shows to everyone over plain HTTP: its metrics, in the text format of Prometheus, and its time. */
import { type IncomingMessage, request as requestPlainly } from 'node:http';
import { request as requestSecurely } from 'node:https';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { isSocketUrl, socketOf } from '../../../contracts/configuration/etcd-sockets.js';
import type { Certificates } from './access.js';
import { isSecure } from './advertised-urls.js';

/** Short, because the status of the other members waits for it. */
const ANSWER_MS_MAX = 150;
/** For TCP, TLS and a long answer. */
const ROUND_TRIPS = 5;
const TIME_MS_MAX = 5000;
const TEXT_BYTES_MAX = 16 * 1024 * 1024;

export interface MemberMetrics {
  /** Whose metrics these are, if they say so. A load balancer may send each request to another member. */
  readonly memberId?: bigint;
  readonly isLeader: boolean;
  readonly hasLeader: boolean;
  readonly isLearner: boolean;
  /** Indexes of the log. */
  readonly committed: number;
  readonly applied: number;
  readonly dbSizeBytes: number;
  readonly quotaBytes: number;
  readonly version: string;
}

/** Null if the member, or a proxy before it, does not show them in time. */
export async function readMetrics(
  endpoint: string,
  certificates: Certificates,
  roundTripMs: number,
): Promise<MemberMetrics | null> {
  try {
    const timeoutMs = ANSWER_MS_MAX + ROUND_TRIPS * roundTripMs;
    return parseMetrics(await textOf(await get(endpoint, '/metrics', certificates, timeoutMs)));
  } catch {
    return null;
  }
}

/** The member's wall clock, rounded down to a second; null if it does not show it. */
export async function readTimeMs(endpoint: string, certificates: Certificates): Promise<number | null> {
  try {
    const response = await get(endpoint, '/version', certificates, TIME_MS_MAX);
    await buffer(response);
    return Date.parse(response.headers.date ?? '') || null;
  } catch {
    return null;
  }
}

/** Null if it is another text. */
function parseMetrics(text: string): MemberMetrics | null {
  const gauge = (name: string): number => Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(text)?.[1] ?? 0);
  const version = /^etcd_server_version\{server_version="([^"]+)"\} 1$/m.exec(text)?.[1];
  if (version === undefined) return null;
  const id = /^etcd_server_id\{server_id="([0-9a-f]+)"\} 1$/m.exec(text)?.[1];
  return {
    ...(id !== undefined && { memberId: BigInt(`0x${id}`) }),
    isLeader: gauge('etcd_server_is_leader') === 1,
    hasLeader: gauge('etcd_server_has_leader') === 1,
    isLearner: gauge('etcd_server_is_learner') === 1,
    committed: gauge('etcd_server_proposals_committed_total'),
    applied: gauge('etcd_server_proposals_applied_total'),
    dbSizeBytes: gauge('etcd_mvcc_db_total_size_in_bytes'),
    quotaBytes: gauge('etcd_server_quota_backend_bytes'),
    version,
  };
}

function get(
  endpoint: string,
  path: string,
  certificates: Certificates,
  timeoutMs: number,
): Promise<IncomingMessage> {
  const options = { path, headers: { 'accept-encoding': 'gzip' }, signal: AbortSignal.timeout(timeoutMs) };
  return new Promise((resolve, reject) => {
    const sent = isSocketUrl(endpoint)
      ? requestPlainly({ ...options, socketPath: socketOf(endpoint) })
      : (isSecure(endpoint) ? requestSecurely : requestPlainly)(endpoint, { ...options, ...certificates });
    sent.once('response', resolve).on('error', reject).end();
  });
}

async function textOf(response: IncomingMessage): Promise<string> {
  const body = await buffer(response);
  const isCompressed = body[0] === 0x1f && body[1] === 0x8b;
  const text = isCompressed ? await promisify(gunzip)(body, { maxOutputLength: TEXT_BYTES_MAX }) : body;
  return text.toString('utf8');
}
