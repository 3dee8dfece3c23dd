/**
 * Closes the one cycle among the components of a node: scripts ask the front end, which needs the replica, which needs the
 * interpreter. The node calls `connect` before it opens a port, so no script runs without a front end.
 */

import { join } from 'node:path';
import { UNSUPPORTED_FILE } from '../../contracts/report/unsupported.js';
import type { ClientServer } from '../redis/connections/client-server.js';
import type { UnsupportedCommands } from '../redis/monitoring/unsupported-commands.js';
import { createInterpreter } from '../scripting/interpreter.js';
import type { Interpreter } from '../store/commands/scripts/interpreter.js';
import { unsupportedIn } from './front-end-host.js';
import { LongScripts } from './process/long-scripts.js';
import type { Runtime } from './runtime.js';

type FrontEnd = Pick<ClientServer, 'answerScript' | 'movingKeysOf' | 'status' | 'withSightings'>;

export class Scripting {
  readonly interpreter: Interpreter;
  readonly unsupported: UnsupportedCommands;
  private frontEnd: FrontEnd = {
    answerScript: () => undefined,
    movingKeysOf: () => undefined,
    status: () => null,
    withSightings: ({ reply }) => reply,
  };

  constructor({ clusterFolder, folder, log }: Runtime) {
    this.unsupported = unsupportedIn(join(clusterFolder, UNSUPPORTED_FILE));
    this.interpreter = createInterpreter({
      log: (level, text) => log[level]({ text }, 'a script logs'),
      askNode: (words, clientNode) => this.frontEnd.answerScript(words, clientNode),
      withSightings: (call, run, read) => this.frontEnd.withSightings(call, run, read),
      movingKeysOf: (shard) => this.frontEnd.movingKeysOf(shard),
      callFailed: (words, error) => this.unsupported.callFailed(words, error),
      supervisor: new LongScripts(folder, log, () => this.frontEnd.status()),
    });
  }

  connect(frontEnd: FrontEnd): void {
    this.frontEnd = frontEnd;
  }
}
