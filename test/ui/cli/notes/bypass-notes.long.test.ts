/** When conclave says that a command uses another Redis or none, and when it stays silent. */
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { newMark, withMark } from '../../../../src/base/process/marks.js';
import { BypassNotes } from '../../../../src/ui/cli/notes/bypass-notes.js';
import { ClusterInProcess } from '../../../cluster/api/in-process/cluster.js';
import { type Files, folderWith } from '../../../cluster/discovery/folder-with.js';
import { eventually } from '../../../eventually.js';

const OWN = { REDIS_URL: 'redis://127.0.0.1:7404', REDIS_HOST: '127.0.0.1', REDIS_PORT: '7404' };

async function notesFor(files: Files, use: 'dev' | 'tests' = 'dev') {
  const backend = await ClusterInProcess.start();
  const written: string[] = [];
  const user = { use, folder: folderWith(files), command: ['npm', 'start'] };
  const notes = new BypassNotes(user, { backend, variables: OWN }, (note) => written.push(note));
  return { backend, notes, written, startedMs: Date.now() };
}

function watch(notes: BypassNotes): void {
  const stop = new AbortController();
  const watching = notes.watch(stop.signal);
  onTestFinished(() => {
    stop.abort();
    return watching;
  });
}

async function listen() {
  const clientPorts: (number | undefined)[] = [];
  const server = createServer((socket) => {
    clientPorts.push(socket.remotePort);
    socket.on('error', () => {});
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  /** A client is connected before the server accepts it. The server does that in order, so one more connection marks the end. */
  const countConnections = async (): Promise<number> => {
    const last = connect(port, '127.0.0.1');
    await once(last, 'connect');
    await eventually(() => expect(clientPorts).toContain(last.localPort));
    last.destroy();
    return clientPorts.length - 1;
  };
  return { port, countConnections, server };
}

/** Resolves once the process has run `script`, which prints a line. It stays until the end of the test. */
async function start(script: string, env: NodeJS.ProcessEnv) {
  const child = spawn(process.execPath, ['-e', `setTimeout(() => {}, 600_000); ${script}`], { env });
  onTestFinished(() => void child.kill('SIGKILL'));
  return { pid: child.pid, line: String((await once(child.stdout, 'data'))[0]).trim() };
}

const connecting = (...ports: number[]): string =>
  `Promise.all([${ports}].map((port) => require('events').once(require('net').connect(port, '127.0.0.1').on('error', () => {}), 'connect'))).then(() => console.log())`;
const ofCommand = (variables: object = OWN) => withMark({ PATH: process.env.PATH, ...variables }, newMark());

test('a connection of the command to a Redis of its settings gets one note, and no other connection does', async () => {
  const [database, foreign, cache] = [await listen(), await listen(), await listen()];
  const env = `CACHE_URL=redis://localhost:${cache.port}\nJOBS_URL=redis://localhost:${foreign.port}`;
  const { backend, notes, startedMs, written } = await notesFor({ '.env': env });
  await start(connecting(foreign.port), withMark({}, randomUUID()));
  const { pid } = await start(
    connecting(database.port, backend.node('n1').clientPort, cache.port, cache.port),
    ofCommand(),
  );
  watch(notes);
  await eventually(() => expect(written).toHaveLength(1));
  await notes.noteIfUnused(startedMs);
  expect(written).toEqual([
    expect.stringMatching(
      new RegExp(
        `^Note: node \\(process ${pid}\\) is using another Redis on port ${cache.port}.*\n.*named by CACHE_URL in`,
      ),
    ),
  ]);
  expect(await cache.countConnections()).toBe(2);
});

test('a port of the cluster is no other Redis, even if the settings call it one', async () => {
  const [next, other] = [await ClusterInProcess.start('next'), await listen()];
  const { clientPort } = next.node('n1');
  const env = `CACHE_URL=redis://localhost:${clientPort}\nJOBS_URL=redis://localhost:${other.port}`;
  const { notes } = await notesFor({ '.env': env });
  notes.target = { backend: next, variables: OWN };
  await start(connecting(clientPort, other.port), ofCommand());
  watch(notes);
  await eventually(() => expect(notes.reached).toContain(other.port));
  expect([...notes.reached]).toEqual([other.port]);
});

test('a child without the mark belongs to the command that has started it', async () => {
  const { port } = await listen();
  const { notes } = await notesFor({ '.env': `CACHE_URL=redis://localhost:${port}` });
  // The child ends with its input, which closes when the parent is killed.
  const child = JSON.stringify(`process.stdin.on('end', () => process.exit()).resume(); ${connecting(port)}`);
  await start(
    `require('child_process').spawn(process.execPath, ['-e', ${child}], { env: {} }).stdout.pipe(process.stdout)`,
    ofCommand(),
  );
  watch(notes);
  await eventually(() => expect([...notes.reached]).toEqual([port]));
});

test('a process that has not got the variables is a sign of its launcher', async () => {
  const { port } = await listen();
  const { notes, written } = await notesFor({ '.env': `REDIS_URL=redis://localhost:${port}` });
  watch(notes);
  await start(connecting(port), ofCommand({}));
  await eventually(() => expect(written.join()).toContain('has dropped or replaced REDIS_URL'));
});

test.runIf(process.platform === 'linux')('a port counts as a Redis by the name of its listener', async () => {
  const server = `process.title = 'valkey-server'; const server = require('net').createServer().listen(0, '127.0.0.1', () => console.log(String(server.address().port)))`;
  const { line: port } = await start(server, {});
  const { notes, written } = await notesFor({});
  watch(notes);
  await start(connecting(Number(port)), ofCommand());
  await eventually(() => expect(written.join()).toContain(`free port ${port}, and put "port": ${port} into`));
});

test.each([
  ['dev', '"port": 6379'],
  ['tests', '--port 6379'],
] as const)(
  'if only conclave has connected under %s, the note at the end suggests %s',
  async (use, remedy) => {
    const { backend, notes, startedMs, written } = await notesFor(
      { '.env': 'REDIS_URL=redis://localhost' },
      use,
    );
    const keys = await backend.keys({ nodes: null, consistency: 'linearizable', timeoutMs: 5000 });
    await keys.put('a', '1').finally(() => keys.close());
    await notes.noteIfUnused(startedMs);
    expect(written.join()).toMatch(
      new RegExp(`no client has connected.*\n.*${remedy}.*\n.*prefer REDIS_URL in \\S*\\.env to`),
    );
  },
);

test('a client that has come to any node and left again prevents that note', async () => {
  const { backend, notes, startedMs, written } = await notesFor({});
  const { clientPort: port, host } = backend.node('n3');
  await once(connect({ host, port }).end('PING\r\n').resume(), 'close');
  await notes.noteIfUnused(startedMs);
  expect(written).toEqual([]);
});

test.each([
  ['tests', [expect.stringMatching(/^Note: JOBS_URL in \S*\.env leads to a Redis on another machine/)]],
  ['dev', []],
] as const)('a variable that leads to another machine is noted only for tests: %s', async (use, expected) => {
  const { notes, written } = await notesFor({ '.env': 'JOBS_URL=redis://:hunter2@cache.invalid' }, use);
  notes.noteSettings();
  expect(written).toEqual(expected);
  expect(written.join()).not.toContain('hunter2');
});
