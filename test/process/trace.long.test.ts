/**
 * `conclave trace` on real clusters of both engines: the steps happen in the order that the protocols
 * require. All processes share one clock, so times can be compared.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { Cluster } from './cluster.js';

interface ReportedStep {
  readonly type: 'message' | 'note';
  readonly kind: string;
  readonly purpose?: string;
  readonly node?: string;
  readonly from?: string;
  readonly to?: string;
  readonly sentMs?: number | null;
  readonly receivedMs?: number | null;
  readonly arrival?: string;
  readonly atMs?: number;
  readonly index?: number | null;
  readonly content?: Readonly<Record<string, unknown>>;
}

interface TraceResult {
  readonly answer?: unknown;
  readonly error?: { readonly code: string };
  readonly nodes: readonly { readonly id: string; readonly presence: string }[];
  readonly steps: readonly ReportedStep[];
}

async function trace(cluster: Cluster, ...words: string[]): Promise<TraceResult & { readonly code: number }> {
  const { code, stdout } = await cluster.run('trace', '--json', ...words);
  return { ...JSON.parse(stdout), code };
}

const messages = ({ steps }: TraceResult, kind: string): readonly ReportedStep[] =>
  steps.filter((step) => step.type === 'message' && step.kind === kind);
const notes = ({ steps }: TraceResult, kind: string): readonly ReportedStep[] =>
  steps.filter((step) => step.type === 'note' && step.kind === kind);
const senders = (result: TraceResult, kind: string): string[] =>
  messages(result, kind)
    .map(({ from = '' }) => from)
    .sort();
const timeOf = (step: ReportedStep | undefined): number => step?.atMs ?? step?.sentMs ?? Number.NaN;
/** When the first message arrived. Messages may arrive in a different order than they were sent. */
const firstArrival = (result: readonly ReportedStep[]): number =>
  Math.min(...result.map(({ receivedMs }) => receivedMs ?? Number.POSITIVE_INFINITY));

/** Expects that every message arrived after it was sent. */
function expectHonest(result: TraceResult): void {
  for (const { arrival, receivedMs, sentMs } of result.steps.filter(({ type }) => type === 'message')) {
    if (arrival === 'received') expect(receivedMs).toBeGreaterThanOrEqual(sentMs ?? Number.NaN);
    else expect(receivedMs).toBeNull();
  }
}

describe('under Raft', () => {
  let cluster: Cluster;
  let leader: string;
  let followers: string[];

  beforeAll(async () => {
    // An election would spoil a trace. With a longer timeout, the test without a quorum would take longer.
    cluster = await Cluster.upForAll({ nodes: 3, flags: ['--election-timeout', '1000', '--no-lease-reads'] });
  });
  beforeEach(async () => {
    leader = (await cluster.leader()).id;
    followers = cluster.others(leader);
    await cluster.converged();
  });
  afterAll(() => cluster.close());

  /**
   * Expects that a majority has the entry on disk before it is committed, and that apply and reply come
   * later.
   */
  function expectWritten(result: TraceResult): void {
    expectHonest(result);
    const committed = notes(result, 'committed').find(({ node }) => node === leader);
    const isBefore = (step: ReportedStep): boolean => timeOf(step) <= timeOf(committed);
    expect(notes(result, 'durable').filter(isBefore).length).toBeGreaterThanOrEqual(2);
    const applied = notes(result, 'applied').filter(({ node }) => node === leader);
    expect(timeOf(applied[0])).toBeGreaterThanOrEqual(timeOf(committed));
    const [reply] = messages(result, 'reply');
    expect(timeOf(reply)).toBeGreaterThanOrEqual(timeOf(committed));
  }

  test('a put is appended, acknowledged, committed, applied and answered, in this order', async () => {
    const result = await trace(cluster, '--at', leader, '--', 'put', 'k', 'v');
    expect(result).toMatchObject({ code: 0, answer: { key: 'k', written: true } });
    const entries = messages(result, 'appendEntries').filter(({ purpose }) => purpose === undefined);
    expect(entries.map(({ to }) => to).sort()).toEqual(followers);
    expect(senders(result, 'appendEntriesResponse')).toEqual(followers);
    expect(
      notes(result, 'applied')
        .map(({ node }) => node)
        .sort(),
    ).toEqual(cluster.ids);
    expectWritten(result);
    expect((await cluster.status(leader))?.commitIndex).toBe(notes(result, 'committed')[0]?.index);
  });

  test('a follower forwards a put to the leader, which replies to it', async () => {
    const [follower = ''] = followers;
    const result = await trace(cluster, '--at', follower, '--', 'SET', 'k', 'w');
    expect(messages(result, 'request')).toMatchObject([{ to: follower, arrival: 'received' }]);
    expect(messages(result, 'forward')).toMatchObject([{ from: follower, to: leader, arrival: 'received' }]);
    expect(messages(result, 'forwardReply')).toMatchObject([{ from: leader, content: { reply: 'OK' } }]);
    expect(messages(result, 'reply')).toMatchObject([{ from: follower, content: { reply: 'OK' } }]);
    expectWritten(result);
  });

  test('a read on a follower is confirmed by the leader and a majority', async () => {
    const [follower = ''] = followers;
    await cluster.command('put', 'read', 'w');
    const result = await trace(cluster, '--at', follower, '--', 'get', 'read');
    expectHonest(result);
    expect(result).toMatchObject({ code: 0, answer: { value: 'w' } });
    const [request] = messages(result, 'readIndex');
    const [answer] = messages(result, 'readIndexResponse');
    const rounds = messages(result, 'appendEntriesResponse').filter(({ purpose }) => purpose === 'round');
    expect(rounds.length).toBeGreaterThanOrEqual(1);
    expect(timeOf(rounds[0])).toBeGreaterThanOrEqual(timeOf(request));
    expect(timeOf(answer)).toBeGreaterThanOrEqual(firstArrival(rounds));
    expect(notes(result, 'readConfirmed')).toMatchObject([{ node: follower }]);
    expect(result.steps.filter(({ kind }) => kind === 'proposed')).toEqual([]);
  });

  test('the trace does not include concurrent writes', async () => {
    const writer = await cluster.connect(leader);
    let isOver = false;
    const writing = (async () => {
      while (!isOver) await writer.call(['SET', 'k', 'same'], 5000);
    })();
    const result = await trace(cluster, '--at', leader, '--', 'SET', 'k', 'same');
    isOver = true;
    await writing;
    expect(messages(result, 'request')).toHaveLength(1);
    expect(messages(result, 'reply')).toHaveLength(1);
    expect(new Set(notes(result, 'proposed').map(({ index }) => index)).size).toBe(1);
    expectWritten(result);
  });

  test('every node is followed although the machine stalls while the command connects', async () => {
    const stall = (): void => {
      unsubscribe('net.client.socket', stall);
      process.nextTick(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600));
    };
    subscribe('net.client.socket', stall);
    const { nodes } = await trace(cluster, '--at', leader, '--', 'put', 'k', 'stalled');
    expect(nodes).toEqual(cluster.ids.map((id) => ({ id, presence: 'followed' })));
  });

  test('the trace shows paused and crashed nodes, even without a quorum', async () => {
    const [first = '', second = ''] = followers;
    await cluster.signal(first, 'SIGSTOP');
    const paused = await trace(cluster, '--at', leader, '--', 'put', 'k', 'paused');
    expect(paused.nodes).toContainEqual({ id: first, presence: 'silent' });
    expect(paused.code).toBe(0);
    for (const { arrival } of paused.steps.filter(({ to }) => to === first)) expect(arrival).toBe('unknown');
    await cluster.signal(first, 'SIGCONT');
    await cluster.signal(first, 'SIGKILL');
    const down = await trace(cluster, '--at', leader, '--', 'put', 'k', 'down');
    expect(down.nodes).toContainEqual({ id: first, presence: 'down' });
    expectWritten(down);
    await cluster.signal(second, 'SIGKILL');
    const { code, stderr, stdout } = await cluster.run('trace', '--at', leader, '--', 'put', 'k', 'none');
    expect({ code, stderr }).toMatchObject({ code: 1, stderr: expect.stringMatching(/^Error: /) });
    expect(stdout).toContain(`${second} (down)`);
    expect(stdout).toContain('SET k none');
    await cluster.start(first, second);
    await cluster.converged();
  });
});

describe('under Paxos', () => {
  let cluster: Cluster;

  beforeAll(async () => {
    cluster = await Cluster.upForAll({ timing: 'default', nodes: 3, flags: ['--engine', 'paxos'] });
    await cluster.healthy();
  });
  afterAll(() => cluster.close());

  /**
   * Expects that a majority has the accepted value on disk before it is chosen, and that the reply comes
   * later.
   */
  function expectChosen(result: TraceResult): void {
    expectHonest(result);
    const [chosen] = notes(result, 'chosen');
    const kept = notes(result, 'acceptanceDurable').filter((step) => timeOf(step) <= timeOf(chosen));
    expect(new Set(kept.map(({ node }) => node)).size).toBeGreaterThanOrEqual(2);
    expect(timeOf(messages(result, 'reply')[0])).toBeGreaterThanOrEqual(timeOf(chosen));
  }

  test('a first put prepares and accepts; a second one only accepts', async () => {
    const first = await trace(cluster, '--at', 'n1', '--', 'put', 'k', 'v');
    expect(first).toMatchObject({ code: 0, answer: { written: true } });
    expectChosen(first);
    // A prepare is sent again if a disk takes long.
    expect(new Set(messages(first, 'prepare').map(({ to }) => to))).toEqual(new Set(['n2', 'n3']));
    expect(senders(first, 'promise').length).toBeGreaterThanOrEqual(1);
    const accepts = messages(first, 'accept');
    expect(timeOf(accepts[0])).toBeGreaterThanOrEqual(firstArrival(messages(first, 'promise')));
    const second = await trace(cluster, '--at', 'n1', '--', 'put', 'k', 'w');
    expectChosen(second);
    expect(messages(second, 'prepare')).toEqual([]);
    expect(notes(second, 'prepared')).toMatchObject([{ node: 'n1' }]);
  });

  test('another node learns the accepted value from the promises', async () => {
    await cluster.command('put', '--at', 'n1', 'learned', 'w');
    const result = await trace(cluster, '--at', 'n3', '--', 'get', 'learned');
    expectChosen(result);
    expect(result).toMatchObject({ code: 0, answer: { value: 'w' } });
    // A majority accepted it, so at least one of two nodes that promise did.
    expect(messages(result, 'promise').map(({ content }) => content)).toContainEqual(
      expect.objectContaining({ accepted: expect.objectContaining({ value: 'w' }) }),
    );
  });

  test('a value is chosen while one node is down, but not without a majority', async () => {
    await cluster.signal('n3', 'SIGKILL');
    const down = await trace(cluster, '--at', 'n1', '--', 'put', 'k', 'two');
    expect(down.nodes).toContainEqual({ id: 'n3', presence: 'down' });
    expectChosen(down);
    expect(down.steps.filter(({ to }) => to === 'n3').length).toBeGreaterThan(0);
    for (const { arrival } of down.steps.filter(({ to }) => to === 'n3')) expect(arrival).toBe('notSent');
    await cluster.signal('n2', 'SIGKILL');
    const failed = await trace(cluster, '--at', 'n1', '--', 'put', 'k', 'none');
    expect(failed).toMatchObject({
      code: 1,
      error: { code: expect.stringMatching(/NO_QUORUM|UNKNOWN_OUTCOME/) },
    });
    expect(failed.steps.filter(({ arrival }) => arrival === 'notSent').length).toBeGreaterThan(0);
    expect(notes(failed, 'chosen')).toEqual([]);
    await cluster.start('n2', 'n3');
    await cluster.healthy();
  });

  test('trace works in the REPL, and can write an SVG file', async () => {
    const repl = await cluster.run('repl', '-e', 'trace -- put drawn yes', '-e', 'get drawn');
    expect(repl).toMatchObject({ code: 0, stdout: expect.stringContaining('SET drawn yes') });
    expect(repl.stdout).toMatch(/chosen \d+\.n1/);
    expect(repl.stdout.trimEnd().endsWith('yes')).toBe(true);
    const file = join(cluster.home.folder, 'get.svg');
    const drawn = await cluster.run('trace', '--svg', file, '--', 'get', 'drawn');
    expect(drawn).toMatchObject({ code: 0, stdout: expect.stringMatching(/\n\nyes\n$/) });
    expect(readFileSync(file, 'utf8')).toMatch(/^<svg .*GET drawn.*<\/svg>\n$/s);
    rmSync(file);
  });

  test.each([
    [[], 2, 'USAGE'],
    [['--', 'status'], 2, 'NOT_TRACEABLE'],
    [['--', 'put', 'k'], 2, 'USAGE'],
    [['--svg', '/no/such/folder/x.svg', '--', 'put', 'untouched', 'v'], 1, 'FILE_FAILED'],
    [['--cluster', 'nope', '--', 'get', 'k'], 2, 'UNKNOWN_CLUSTER'],
    [['--', 'get', 'untouched'], 1, 'KEY_NOT_FOUND'],
  ])('%j exits with code %i', async (words, code, error) => {
    expect(await trace(cluster, ...words)).toMatchObject({ code, error: { code: error } });
  });

  test('an unsupported command is an error, and its trace has only request and reply', async () => {
    const result = await trace(cluster, '--', 'MULTI');
    expect(result).toMatchObject({ code: 1, error: { code: 'NOT_SUPPORTED' } });
    expect(result.steps.map(({ kind }) => kind)).toEqual(['request', 'reply']);
  });
});

test('with read leases, reads and read-only scripts need no round of messages', async () => {
  const cluster = await Cluster.up({ nodes: 3, flags: ['--lease-reads', '--election-timeout', '2000'] });
  const leader = (await cluster.leader()).id;
  const [follower = ''] = cluster.others(leader);
  const leasedAt = async (node: string, ...words: string[]): Promise<TraceResult> =>
    vi.waitFor(async () => {
      const result = await trace(cluster, '--at', node, ...words);
      expect(notes(result, 'leased').map((note) => note.node)).toEqual([leader]);
      return result;
    }, 30_000);
  const kindsIn = ({ steps }: TraceResult): readonly string[] =>
    steps.filter(({ type }) => type === 'message').map(({ kind }) => kind);
  expect(kindsIn(await leasedAt(leader, 'get', 'k'))).toEqual(['request', 'reply']);
  const script = await leasedAt(leader, 'EVAL', "return redis.call('GET', 'k')", '0');
  expect(kindsIn(script)).toEqual(['request', 'reply']);
  const forwarded = await leasedAt(follower, 'get', 'k');
  expect(kindsIn(forwarded)).toEqual(['request', 'readIndex', 'readIndexResponse', 'reply']);
});
