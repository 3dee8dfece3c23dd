/** A client before members whose answers a test chooses, on a fake clock. They keep no keys. */
import { onTestFinished, vi } from 'vitest';
import { METHODS } from '../../../../src/contracts/etcd/messages.js';
import { EtcdClient } from '../../../../src/server/etcd/client/etcd-client.js';
import type { MemberMetrics } from '../../../../src/server/etcd/client/member-metrics.js';
import type { Connection, Transport } from '../../../../src/server/etcd/client/transport.js';
import { Members } from '../../../../src/server/etcd/members/members.js';
import type { Host } from '../../../../src/server/replica/contract/host.js';
import { REAL_TIME } from '../real-time.js';

export const urlOf = (member: number): string => `http://m${member}:2379`;

const LISTED = [1, 2, 3].map((id) => ({ id: BigInt(id), name: `m${id}`, clientUrls: [], isLearner: false }));

export class ScriptedMembers {
  /** Calls such as `1 Put`, in the order in which they were sent. */
  readonly calls: string[] = [];
  /** Matches the calls that get no answer. */
  hanging = /^$/;
  denied = /^$/;
  isProxied = false;
  /** The number of the member that is a learner, and whether it knows only the tokens of later logins. */
  learner = 0;
  lacksToken = false;
  /** The password that etcd expects. It is also the only valid token. */
  password = 'old';
  passwordInFile = 'old';
  /** Whether calls with a token hang until the next login, as after a restore. */
  awaitsToken = false;
  metrics: Partial<MemberMetrics> | null = { hasLeader: true, quotaBytes: 1, version: '3.5.30' };
  readonly client: EtcdClient;
  readonly members: Members;
  private readonly connected = new Map<string, () => void>();

  /** The gateway has endpoints for `count` of the three members. */
  constructor(count: number) {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const after = (delayMs: number, action: () => void): unknown => setTimeout(action, delayMs);
    const defer = (action: () => void): unknown => after(0, action);
    const host = { after, defer, log: REAL_TIME.log, nowMs: Date.now } as unknown as Host;
    const access = {
      endpoints: [1, 2, 3].slice(0, count).map(urlOf),
      prefix: '',
      user: 'app',
      password: 'old',
      certificates: {},
      renewPassword: (): void => {
        access.password = this.passwordInFile;
      },
    };
    const transport: Transport = {
      connect: (endpoint, connected) => {
        this.connected.set(endpoint, connected);
        defer(connected);
        return this.connect(access.endpoints.indexOf(endpoint) + 1);
      },
      readMetrics: async () => {
        this.calls.push('metrics');
        return this.metrics as MemberMetrics | null;
      },
      readTimeMs: async () => null,
    };
    this.client = new EtcdClient(access, { id: '1', save: vi.fn() }, host, transport);
    this.members = new Members(this.client, access, Date.now);
  }

  count(calls: RegExp): number {
    return this.calls.filter((call) => calls.test(call)).length;
  }

  /** Surveys the members once a second, as an idle gateway does. */
  async idle(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second += 1) {
      void this.members.checkHealth(true);
      void this.members.ask().then(() => this.members.askStorage(true));
      await vi.advanceTimersByTimeAsync(1000);
    }
  }

  /** Writes every 100 ms. Returns `done`, or the type of the failure, for each write. */
  async write(count: number): Promise<string[]> {
    const outcomes: string[] = [];
    for (let write = 0; write < count; write += 1) {
      this.client.call(
        METHODS.put,
        { key: 'a' },
        { timeoutMs: 50 },
        () => outcomes.push('done'),
        ({ type }) => outcomes.push(type),
      );
      await vi.advanceTimersByTimeAsync(100);
    }
    return outcomes;
  }

  /** Replaces the connection to a member, as after its restart. */
  reconnect(member: number): void {
    const { connection } = this.client.endpoints.all[member - 1]!;
    Object.assign(connection, { generation: connection.generation + 1 });
    this.connected.get(urlOf(member))!();
  }

  private connect(member: number): Connection {
    const call: Connection['call'] = ({ path }, request, { timeoutMs, token }, done, failed) => {
      const name = `${member} ${path.split('/').at(-1)}`;
      this.calls.push(name);
      const fail = (text: string, delayMs = 1, status = 2): unknown =>
        setTimeout(failed, delayMs, { status, text, isUnsent: false });
      const { password, serializable } = request as { password?: string; serializable?: boolean };
      if (member === this.learner) {
        if (!serializable && path !== METHODS.status.path) return fail('rpc not supported for learner');
        if (this.lacksToken) return fail('invalid auth token');
      }
      if (password) this.lacksToken = false;
      if (password) this.awaitsToken = false;
      if (token && this.awaitsToken) {
        // A real connection without any answer is not ready until its member has answered a ping.
        setTimeout(() => Object.assign(connection, { isReady: false }), timeoutMs);
        setTimeout(() => Object.assign(connection, { isReady: true }), timeoutMs + 1);
      }
      if (this.hanging.test(name) || (token && this.awaitsToken))
        return fail('there was no answer in time', timeoutMs, 4);
      if ((password ?? token) !== this.password)
        return fail(password ? 'authentication failed' : 'invalid auth token');
      if (this.denied.test(name)) return fail('permission denied');
      const hasHeader = !this.isProxied || path !== METHODS.memberList.path;
      const header = hasHeader ? { clusterId: 1n, memberId: BigInt(member), raftTerm: 2, revision: 1 } : null;
      const answer = {
        header,
        token: password,
        members: LISTED,
        leader: 2n,
        raftTerm: 2,
        errors: [],
        alarms: [],
      };
      return setTimeout(() => done(answer as never), 1);
    };
    const state = { endpoint: urlOf(member), generation: 0, roundTripMs: 0, isReady: true, hasFailed: false };
    const connection = { ...state, call, stream: () => vi.fn(), retryIfRenewed: vi.fn(), close: vi.fn() };
    return connection;
  }
}
