/** The way of a failure from a node's client port to its note. */
import { appendFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { followIncidents } from '../../../../src/cluster/local/backend/observers/follow-incidents.js';
import { REDIS_ERRORS } from '../../../../src/contracts/faults/command-rule.js';
import { TOOL_NAME } from '../../../../src/contracts/faults/tool-commands.js';
import {
  INCIDENTS_BYTES_MAX,
  INCIDENTS_FILE,
  IncidentFile,
} from '../../../../src/contracts/journal/incident-file.js';
import { TLS_MISTAKES } from '../../../../src/contracts/report/tls-mistakes.js';
import {
  leaderLost,
  noLeaderFound,
  overwritten,
} from '../../../../src/server/replica/contract/error-replies.js';
import { outOfTime } from '../../../../src/server/scripting/limits.js';
import { IncidentNote } from '../../../../src/ui/cli/notes/incident-note.js';
import { eventually } from '../../../eventually.js';
import { type HostOptions, startHost, until } from '../../../server/redis/harness.js';
import { temporaryFolder } from '../../../temporary-folder.js';

const RECOVERY_MS = 600_000;

async function follow(options: HostOptions = {}) {
  const folder = temporaryFolder();
  const host = await startHost({ ...options, clusterFolder: folder });
  const client = await host.connect();
  const states = new Map<string, 'running' | 'paused' | 'ended'>(['n1', 'n2'].map((id) => [id, 'running']));
  const cluster = {
    folder,
    recoveryMs: RECOVERY_MS,
    processes: () => new Map(states),
    hasFaults: () => false,
  };
  const note = new IncidentNote();
  const texts: string[] = [];
  const begin = () =>
    note.begin({ followIncidents: async (...given) => followIncidents(cluster, ...given) }, (text) =>
      texts.push(text),
    );
  await begin();
  onTestFinished(() => note.end());
  const end = () => {
    note.end();
    return texts.join('').replaceAll('\n  ', ' ');
  };
  const fail = (error = noLeaderFound(3000), request = 'SET a secret') => {
    host.engine.refusal = error;
    return client.call(request);
  };
  const file = (agoMs = 0) => new IncidentFile(folder, () => Date.now() - agoMs);
  return { begin, client, end, fail, file, folder, host, states, texts };
}

test.each([
  ['could not serve', noLeaderFound(3000)],
  ['could not serve', leaderLost('n2')],
  ['could not serve', overwritten()],
  ['a script has exceeded its time', outOfTime(1000).reply],
])('a failed request gets one note that says "%s", even in a series of runs', async (cause, error) => {
  const { begin, end, fail, file, texts } = await follow();
  await fail(error);
  file().report('limit', 'again');
  await begin();
  file().report('limit', 'again');
  expect(end()).toContain(cause);
  expect(end()).toContain(`n1 answered SET with "${error.message}"`);
  expect(end()).not.toContain('secret');
  expect(texts).toHaveLength(1);
  expect(texts[0]).not.toMatch(/^(?! {2}See).{81}/m);
  expect(existsSync(/See (.*)/.exec(end())![1]!)).toBe(true);
});

test("ordinary errors, injected ones, those of a script and those of conclave's tools get no note", async () => {
  const { client, end, fail } = await follow();
  await client.ask('SET a b', 'INCR a');
  await fail(new ErrorReply(REDIS_ERRORS.CLUSTERDOWN));
  expect(await fail(new ErrorReply('TRYAGAIN sold out'), 'EVAL return 0')).toBe('-TRYAGAIN sold out');
  await client.call(`CLIENT SETNAME ${TOOL_NAME}`);
  await fail();
  expect(end()).toBe('');
});

test.each([
  [{ connectionsMax: 1 }, 'refused a connection'],
  [{ halfRequestMs: 10 }, 'did not finish a request'],
  [{ requestBytesMax: 50 }, 'more than 50 bytes'],
  [{ inputBytesTotalMax: 1 }, 'the memory for requests'],
])('a connection that ends at %j gets a note, which no fault explains', async (limits, text) => {
  const { end, file, host } = await follow({ limits });
  file().mark('begin', 'faults n2');
  const other = await host.connect();
  other.raw('*1\r\n$99\r\nx');
  await until(() => other.ended);
  expect(end()).toContain(text);
});

test('a node that dies is noted as soon as a peer misses it', async () => {
  const { host, states, texts } = await follow();
  states.set('n2', 'ended');
  host.events.record({ type: 'peerDown', term: 1, peer: 'n2' });
  await eventually(() => expect(texts.join()).toContain('n2 ended'));
});

test.each([true, false])('a paused node is noted only if a request has failed: %s', async (hasFailed) => {
  const { end, fail, states } = await follow();
  states.set('n2', 'paused');
  if (hasFailed) await fail();
  expect(end().includes('has paused n2')).toBe(hasFailed);
});

test.each(['process n2', 'faults n2', 'operation'] as const)(
  '"%s" explains an outage and the end of that node',
  async (disturbance) => {
    const { end, fail, file, states } = await follow();
    file().mark('begin', disturbance);
    states.set('n2', 'ended');
    await fail();
    expect(end()).toBe('');
  },
);

test('a node reports its injected faults', async () => {
  const { end, fail, host } = await follow();
  const parts = [{ of: 'clock', rule: { offsetMs: 1, rate: 1 } }];
  Object.assign(host.faults, { inForce: [{ parts }] });
  host.server.setFaults([]);
  await fail();
  expect(end()).toBe('');
});

test.each([
  [0, false],
  [2 * RECOVERY_MS, true],
])('an outage %i ms after a fault gets a note: %s', async (agoMs, isNoted) => {
  const { end, fail, file } = await follow();
  file(agoMs).mark('begin', 'process n2');
  file(agoMs).mark('end', 'process n2');
  file(agoMs).mark('begin', 'process removed');
  await fail();
  expect(end() !== '').toBe(isNoted);
});

test('each mistake with TLS gets one note, which neither hides a failure of the cluster nor is hidden by one', async () => {
  const { begin, end, fail, file, texts } = await follow();
  file().report('tls', 'plain text');
  await begin();
  await fail();
  await begin();
  const writer = file();
  for (const mistake of TLS_MISTAKES) writer.report('tls', mistake);
  expect(end()).toMatch(/spoke plain text.*could not serve.*spoke TLS/s);
  expect(texts).toHaveLength(TLS_MISTAKES.length + 1);
  expect(texts.join('')).not.toMatch(/^(?! {2}See).{81}/m);
  expect(existsSync(/See (.*)/.exec(end())![1]!)).toBe(true);
});

test('a mistake with TLS is no incident', () => {
  const folder = temporaryFolder();
  const found: unknown[] = [];
  const cluster = { folder, recoveryMs: 0, processes: () => new Map(), hasFaults: () => false };
  const stop = followIncidents(cluster, (incident) => found.push(incident));
  new IncidentFile(folder, Date.now).report('tls', 'plain text');
  stop();
  expect(found).toEqual([]);
});

test('mistakes with TLS leave room in the file for a failure', async () => {
  const { end, fail, file, folder } = await follow();
  appendFileSync(join(folder, INCIDENTS_FILE), `${' '.repeat(INCIDENTS_BYTES_MAX - 10)}\n`);
  file().report('tls', 'plain text');
  await fail();
  expect(end()).toContain('could not serve');
});

test('a client that gives up its handshake with a paused node gets no note', async () => {
  const { end, file } = await follow();
  file().mark('begin', 'process n1');
  file().report('tls', 'closed handshake');
  expect(end()).toBe('');
});

test('a handshake on a port without TLS fails, and gets a note', async () => {
  const { end, host } = await follow();
  await new Promise((resolve) => connect({ host: '127.0.0.1', port: host.port }).on('error', resolve));
  expect(end()).toContain('Start the cluster with --tls');
});
