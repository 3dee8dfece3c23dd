/** `conclave dev`. */

import { randomUUID } from 'node:crypto';
import { string } from '@oclif/core/args';
import { InterruptedError } from '../src/base/errors/interrupted.js';
import { inheritedDescriptors } from '../src/base/process/inherited-descriptors.js';
import { withMark } from '../src/base/process/marks.js';
import type { ProgramOrder } from '../src/base/process/program-thread.js';
import { checkCommand, type ProgramEnd, runProgram } from '../src/base/process/run-program.js';
import { Supervisor } from '../src/base/process/supervisor.js';
import { formatJson } from '../src/base/text/printable.js';
import type { Backend } from '../src/cluster/api/backend.js';
import { clusterOption, DAEMON_CONNECT_MS, type Daemons } from '../src/cluster/api/clusters.js';
import { bracketed, environmentOf, programEnvironmentOf } from '../src/cluster/api/environment.js';
import { awaitMistakes } from '../src/cluster/api/tls.js';
import { isClusterChosen, withOrigin } from '../src/cluster/settings/left-variables.js';
import { type ClusterEvent, isSample } from '../src/contracts/trace/events.js';
import { settingFlags } from '../src/ui/cli/clusters/setting-flags.js';
import { formatLoaded, StartCommand } from '../src/ui/cli/clusters/up-command.js';
import { streamEvents } from '../src/ui/cli/logs/event-stream.js';
import { formatEvent } from '../src/ui/cli/logs/event-text.js';
import { DevNotes } from '../src/ui/cli/notes/dev-notes.js';

/** After a signal, npm can end before the worker that it started has finished its job. */
const CHILDREN_GRACE_MS = 10_000;
/** `dev` waits all day, and this check is all that wakes it. */
const MEMBERS_CHECK_MS = 5000;

export default class Dev extends StartCommand {
  static override summary = 'Run your application with a cluster that keeps its data.';
  static override description =
    `Starts the cluster if needed, and runs everything after "--" with REDIS_URL and the other variables of "conclave env". Without a command, stays in the foreground and prints the events of the cluster, as a Procfile needs it.

A cluster that "dev" started stops when its last user has ended, even by SIGKILL. Its users are "dev", a daemon of your command that is connected to it, and the commands on its data, which start it again. After "conclave up", it keeps running. "conclave init" gives each checkout a cluster of its own.

Prints a note if a launcher would drop the variables, if a variable still points to another local Redis, if a process of the command connects to another local Redis, if a client sends a Redis command that the cluster does not support, if the cluster fails a client without an injected fault, if the command ends and no client has come, and once if writes wait for a slow disk. To turn these off: conclave config set dev-notes off

Exits with the code of the command, with 128 plus the number of the signal that ended it, or with 127 if it does not exist. With --json, events and errors of conclave are JSON.`;
  static override examples = [
    '<%= config.bin %> dev -- npm start',
    '<%= config.bin %> dev --port 6379 -- bundle exec sidekiq',
    'foreman run <%= config.bin %> dev -- foreman start -e /dev/null',
    '<%= config.bin %> dev',
  ];

  static override needsProcess = true;

  static override args = {
    command: string({ multiple: true, ignoreStdin: true, description: 'Command with its arguments.' }),
  };

  static override flags = settingFlags('dev');

  async run(): Promise<void> {
    const { args, flags, raw } = await this.parse(Dev);
    const { command = [] } = args;
    if (command.length > 0) checkCommand(command);
    const stdio = inheritedDescriptors();
    const request = { ...(await this.wanted(flags, raw)), purpose: 'dev' } as const;
    const { name } = request;
    const isChosen = this.typedFlags.includes('cluster') || isClusterChosen(process.env, this.left);
    this.dropLeftVariables();
    const notes = new DevNotes(this.clusters.settings, (text) => this.remark(text));
    const use = await this.clusters.join(name);
    try {
      const result = await this.context.interruptible((signal) => this.start(request, flags, signal));
      this.remark(formatLoaded(result.loaded ?? []));
      this.remarkOn(request, flags, result);
      const backend = this.backend(flags);
      this.warnOfMissingKeys(backend);
      const { REDIS_HOST = '', REDIS_PORT } = environmentOf(backend, '');
      const project = await this.project(flags);
      const variables = programEnvironmentOf(backend, this.clusters.files.folder, project?.env);
      const ready = `Cluster "${name}" is ready at ${bracketed(REDIS_HOST)}:${REDIS_PORT}.\n`;
      await notes.begin(
        { use: 'dev', command, folder: project?.folder, leftOut: project?.leftOut },
        { backend, variables },
        // Whoever has set "sync" knows of it.
        async () => (request.settings.sync === undefined ? this.clusters.findNewSlowSyncs(name) : []),
      );
      // A signal during the last step of the start must not be lost.
      if (this.context.interruption !== null) throw new InterruptedError('Interrupted.');
      if (command.length === 0) {
        await this.printEvents(backend, ready);
        await notes.end();
        return await notes.noteIfUnused();
      }
      this.remark(ready);
      const mark = randomUUID();
      const environment = withMark(
        { ...process.env, ...withOrigin(variables, this.clusters, isChosen) },
        mark,
      );
      const { interruption } = await this.runCommand({ command, stdio, environment });
      if (interruption === null) await awaitMistakes(backend);
      await notes.end();
      // After Ctrl-C, a detached process is no daemon that is still starting.
      const daemons = await use.handOver(mark, interruption === null);
      if (daemons === null) await notes.noteIfUnused();
      else this.remark(describeDaemons(backend, daemons));
    } finally {
      await notes.end();
      if (await use.leave()) this.remark(`Stopped cluster "${name}". Its data is kept.\n`);
    }
  }

  private async runCommand(order: ProgramOrder): Promise<ProgramEnd> {
    const supervisor = new Supervisor({ sparesDetached: true });
    try {
      await supervisor.ready;
      const end = await runProgram(order, supervisor, {
        started: () => undefined,
        graceMs: () => CHILDREN_GRACE_MS,
      });
      this.context.setExitCode(end.exitCode);
      return end;
    } finally {
      supervisor.dismiss();
    }
  }

  /** Commits are left out, because they would bury the application's own lines. */
  private printEvents({ observer }: Backend, ready: string): Promise<void> {
    const show = (event: ClusterEvent): void => {
      if (!isSample(event))
        this.context.write(`${this.jsonEnabled() ? formatJson(event) : formatEvent(event, this.paint)}\n`);
    };
    return this.follow((signal) => {
      // A script may send a signal as soon as it reads this line, so the handlers must be in place.
      this.remark(ready);
      return streamEvents(
        observer,
        { nodes: null, recentCount: 0, types: [], membersCheckMs: MEMBERS_CHECK_MS },
        show,
        signal,
      );
    });
  }
}

function describeDaemons(backend: Backend, { clients: [client], marked }: Daemons): string {
  const { name } = backend;
  const stop = `To stop it now: conclave down${clusterOption(backend)}`;
  if (client !== undefined)
    return `Cluster "${name}" keeps running while process ${client}${marked.includes(client) ? ', which your command started,' : ''} is its client. ${stop}\n`;
  const daemon =
    marked.length > 0
      ? `Your command has left process ${marked[0]} running`
      : 'A daemon has started on this machine meanwhile';
  return `${daemon}. If it connects within ${DAEMON_CONNECT_MS / 1000} s, cluster "${name}" keeps running for it. Otherwise the cluster stops, which "conclave ls" shows. ${stop}\n`;
}
