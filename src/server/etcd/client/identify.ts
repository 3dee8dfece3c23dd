/**
 * Asks a server which etcd cluster it belongs to. No single call works everywhere: a learner only reports its status, and newer
 * versions of etcd answer only users. The token and the password are sent last, because the server may be the wrong one.
 */
import { type Header, METHODS, type Member, type Method } from '../../../contracts/etcd/messages.js';
import { type CallFailure, failureOf, isAboutToken } from './call-failure.js';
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

export async function identify(
  connection: Connection,
  knownToken: string | null,
  login: Login | null,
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
    return list?.header ? list : ask(METHODS.status, {}, token);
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
