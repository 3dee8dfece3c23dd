/** The explorer's end of the protocol in docs/internals/adapter-protocol.md, for one run of a command. */

import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import * as v from 'valibot';
import { withFileErrors } from '../../../base/errors/user-error.js';
import { parseJson } from '../../../base/input/json-file.js';
import { checkShape } from '../../../base/input/schema.js';
import { pagePath } from '../../../base/system/page-path.js';
import { temporaryFolderForSocket } from '../../../base/system/socket-path.js';
import { cleanUpWireit } from '../../chaos/task-runners/wireit.js';
import {
  type AdapterMessage,
  GATE_VARIABLE,
  PROTOCOL_VERSION,
  SKIP_VARIABLE,
  SOCKET_VARIABLE,
  TESTS_VARIABLE,
  type TestId,
} from '../adapters/protocol.js';
import type { Gates } from './gates.js';
import { FRAMES } from './places.js';

const MESSAGE = v.variant('type', [
  v.object({ type: v.literal('hello'), version: v.literal(PROTOCOL_VERSION), runner: v.string() }),
  v.object({ type: v.literal('decline'), runner: v.string(), reason: v.string() }),
  v.object({
    type: v.literal('setup'),
    file: v.string(),
    name: v.string(),
    definedIn: v.nullish(v.string()),
  }),
  v.object({ type: v.literal('body') }),
  v.object({ type: v.literal('teardown') }),
  v.object({
    type: v.literal('end'),
    result: v.picklist(['passed', 'failed', 'timeout', 'skipped']),
    message: v.nullish(v.string(), ''),
    reported: v.nullish(v.string(), ''),
    isAssertion: v.nullish(v.boolean()),
    crashedAt: v.nullish(FRAMES),
    canPause: v.nullish(v.boolean()),
  }),
]);
const GATE_MESSAGE = v.variant('type', [
  v.object({ type: v.literal('start'), runner: v.string(), command: v.string() }),
  v.object({ type: v.literal('exit'), code: v.pipe(v.number(), v.integer()) }),
]);
const SOURCE = {
  name: 'A message of the adapter',
  code: 'MALFORMED_ADAPTER_MESSAGE',
  hint: `The messages are described in ${pagePath('docs/internals/adapter-protocol.md')}`,
};

export interface AdapterListener {
  /** How long the runner is to wait after the test that is running. */
  readonly pauseAfterTestMs: number;
  /** The adapter waits until this has resolved. */
  received(message: AdapterMessage): Promise<void>;
  disconnected(): Promise<void>;
  /** A runner waits at its exit, and the command must not go on. */
  endAtGate(): void;
  failed(error: unknown): void;
}

export interface AdapterServer {
  readonly variables: NodeJS.ProcessEnv;
  /** Resolves once the listener has heard everything. */
  close(): Promise<void>;
}

export interface TestChoice {
  /** Null selects all tests. With an empty list, the runners exit at once, and only the rest of the command runs. */
  readonly tests: readonly TestId[] | null;
  /** These tests are left out if all are selected. */
  readonly skipped: readonly TestId[];
}

export async function serveAdapters(
  { skipped, tests }: TestChoice,
  listener: AdapterListener,
  gates: Gates | null,
): Promise<AdapterServer> {
  const parent = temporaryFolderForSocket('conclave-explore-XXXXXX/socket');
  const folder = withFileErrors(parent, () => mkdtempSync(join(parent, 'conclave-explore-')));
  const [path, file] = [join(folder, 'socket'), join(folder, 'tests.json')];
  withFileErrors(file, () => writeFileSync(file, JSON.stringify(tests ?? skipped)));
  const sockets = new Set<Socket>();
  // Requests cannot be told apart by test, so parallel workers take turns.
  let turn = Promise.resolve();
  const track = (socket: Socket): void => {
    sockets.add(socket);
    socket.on('error', () => undefined).on('close', () => sockets.delete(socket));
  };
  const server = createServer((socket) => {
    track(socket);
    turn = turn.then(() => converse(socket, listener)).catch((error: unknown) => listener.failed(error));
  });
  await once(server.listen(path), 'listening');
  // A runner stays connected while its workers take turns, so it needs another socket.
  const gatePath = join(folder, 'gate');
  const gateServer =
    gates &&
    createServer((socket) => {
      track(socket);
      answerRunner(socket, gates, listener);
    });
  if (gateServer) await once(gateServer.listen(gatePath), 'listening');
  return {
    variables: {
      [GATE_VARIABLE]: gateServer ? gatePath : undefined,
      [SOCKET_VARIABLE]: path,
      [TESTS_VARIABLE]: tests === null ? undefined : file,
      [SKIP_VARIABLE]: tests === null && skipped.length > 0 ? file : undefined,
    },
    close: async () => {
      server.close();
      gateServer?.close();
      for (const socket of sockets) socket.destroy();
      await turn;
      cleanUpWireit(folder);
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

function answerRunner(socket: Socket, gates: Gates, listener: AdapterListener): void {
  let codeFor: ReturnType<Gates['started']> = () => null;
  createInterface({ input: socket })
    .on('error', () => undefined)
    .on('line', (line) => {
      try {
        const message = checkShape(GATE_MESSAGE, parseJson(line, SOURCE), SOURCE);
        if (message.type === 'start') codeFor = gates.started(message);
        const answer = message.type === 'start' ? '{}' : codeFor(message.code);
        if (answer === null) listener.endAtGate();
        else socket.write(`${answer}\n`);
      } catch (error) {
        listener.failed(error);
      }
    });
}

async function converse(socket: Socket, listener: AdapterListener): Promise<void> {
  if (socket.destroyed) return;
  let handled = Promise.resolve();
  const answer = async (line: string): Promise<void> => {
    const message = checkShape(MESSAGE, parseJson(line, SOURCE), SOURCE);
    const pauseMs = message.type === 'end' ? listener.pauseAfterTestMs : 0;
    await listener.received(message);
    // An adapter that waits for its answer may block the event loop of the application, so one that can pause does that itself.
    const isOwnPause = pauseMs > 0 && message.type === 'end' && message.canPause;
    if (pauseMs > 0 && !isOwnPause) await sleep(pauseMs);
    socket.write(`${isOwnPause ? pauseMs : '{}'}\n`);
  };
  createInterface({ input: socket })
    .on('error', () => undefined)
    .on('line', (line) => {
      handled = handled.then(() => answer(line)).catch((error: unknown) => listener.failed(error));
    });
  await new Promise((resolve) => socket.once('close', resolve));
  await handled;
  await listener.disconnected();
}
