/**
 * Asks a server which etcd cluster it belongs to. No single call works everywhere: a learner answers only for its status and for stale
 * reads, newer versions of etcd answer only users, and some give the status only to root. The token and the password are sent last, because the server may be the wrong one.
 */
import type { Sent } from '../../../contracts/etcd/codec.js';
import { type Header, METHODS, type Member, type Method } from '../../../contracts/etcd/messages.js';
import { type CallFailure, failureOf, isAboutToken, isPermissionDenied } from './call-failure.js';
import { isAboutLearner } from './call-kinds.js';
import type { Connection } from './transport.js';

const ANSWER_MS_MAX = 3000;

export interface Identity {
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly isLearner: boolean;
  /** The client URLs of all members; empty if the server does not list them. */
  readonly advertised: readonly string[];
}

export interface Login {
  readonly name: string;
  readonly password: string;
}

interface Answer {
  readonly header: Header | null;
  readonly members?: readonly Member[];
  readonly isLearner?: boolean;
  readonly token?: string;
}

/** The only call that a learner answers for every user. */
export function staleReadOf(key: string): Sent['RangeRequest'] {
  return { key, keysOnly: true, serializable: true };
}

/** `readableKey` is a key that the user may read. */
export async function identify(
  connection: Connection,
  knownToken: string | null,
  login: Login | null,
  readableKey: string,
): Promise<Identity | CallFailure> {
  let failure: CallFailure = { type: 'notDone', reason: 'unreachable' };
  const ask = <Request>(
    method: Method<Request, Answer>,
    request: Request,
    token: string | null,
  ): Promise<Answer | null> =>
    new Promise((resolve) => {
      const options = { timeoutMs: ANSWER_MS_MAX, token, needsLeader: false, isProbe: true };
      connection.call(method, request, options, resolve, (error) => {
        failure = failureOf(error);
        resolve(null);
      });
    });
  const describe = async (token: string | null): Promise<Answer | null> => {
    const list = await ask(METHODS.memberList, {}, token);
    // etcd's gRPC proxy makes up a list of its own, without a header.
    if (list?.header) return list;
    const isLearner = list === null && isAboutLearner(failure);
    const status = await ask(METHODS.status, {}, token);
    if (status !== null || !isLearner || !isPermissionDenied(failure)) return status;
    const read = await ask(METHODS.range, staleReadOf(readableKey), token);
    return read && { header: read.header, isLearner };
  };
  const wantsUser = (): boolean => failure.type === 'refused' || isAboutToken(failure);

  let answer = await describe(null);
  const needsUser = answer === null && wantsUser();
  if (needsUser && knownToken) answer = await describe(knownToken);
  // A restored etcd may never answer a call with an old token, so any failure is a reason to log in.
  if (needsUser && answer === null && login !== null) {
    const session = await ask(METHODS.authenticate, login, null);
    answer = session && ((await describe(session.token ?? null)) ?? session);
  }
  if (answer === null) return failure;
  const { header, isLearner = false, members = [] } = answer;
  return {
    clusterId: header?.clusterId ?? 0n,
    memberId: header?.memberId ?? 0n,
    isLearner,
    advertised: members.flatMap(({ clientUrls }) => clientUrls),
  };
}
