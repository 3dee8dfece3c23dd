import { systemTable } from '../../../base/process/table/system-table.js';
import { toPrintableText } from '../../../base/text/printable.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { isOperatingError } from '../../../cluster/api/client-error.js';
import { PROJECT_FILE } from '../../../cluster/api/settings.js';
import { type Bypass, watchBypasses } from '../../../cluster/discovery/bypass-watch.js';
import { launcherProblems } from '../../../cluster/discovery/launchers.js';
import { DEV_REACH } from '../../../cluster/discovery/limits.js';
import { findOtherRedis, type OtherRedis } from '../../../cluster/discovery/other-redis.js';
import { REDIS_PORT } from '../../../cluster/discovery/redis-variables.js';
import { lostVariables, programName } from '../../../cluster/discovery/running-program.js';
import { SCRIPT_CHECK_MS } from '../../../contracts/liveness/script-files.js';
import { mapOf } from '../../../contracts/report/fields.js';
import { USAGE_FIELDS } from '../../../contracts/report/usage-report.js';
import { describeLauncher, launchLine } from './launcher-text.js';
import { describeOtherRedis, describeRemoteRedis, listedSources, listedWithin } from './other-redis-text.js';

const TURN_OFF = 'To turn these notes off: conclave config set dev-notes off\n';

export interface UserCommand {
  readonly use: 'dev' | 'tests';
  /** That of the project's file, if there is one. */
  readonly folder: string | undefined;
  /** Empty if `dev` has no command. */
  readonly command: readonly string[];
  /** The variables that the file declares, but that lack trust. A warning has named them. */
  readonly leftOut?: readonly string[] | undefined;
  /** The cluster of the checkout, which tests must leave alone. */
  readonly checkout?: Backend | undefined;
}

/** The cluster that the command should use, and the variables that lead to it. */
export interface Target {
  readonly backend: Backend;
  readonly variables: Readonly<Record<string, string>>;
}

export class BypassNotes {
  /** The ports of the other servers that the command was seen to use. */
  readonly reached = new Set<number>();
  private readonly other: OtherRedis;
  private readonly launchers: readonly string[];

  /** `target` may be replaced, since a series of runs can have several clusters. */
  constructor(
    private readonly user: UserCommand,
    public target: Target,
    private readonly write: (text: string) => void,
  ) {
    const { command, folder, leftOut = [], use } = user;
    const root = folder ?? process.cwd();
    // Without a project, the folders below may be anything, such as all that a user has.
    const reach = folder === undefined ? { ...DEV_REACH, depthMax: 0 } : DEV_REACH;
    const { backend, variables } = target;
    this.other = findOtherRedis({
      folder: root,
      reach,
      inherited: process.env,
      variables,
      ports: portsOf(backend),
      leftOut,
      use,
    });
    this.launchers = launcherProblems(root, command, Object.keys(variables)).map(
      (one) =>
        `${describeLauncher(one)} The command may then use another Redis${backend.tls ? ', or reject the certificate' : ''}. Use: ${launchLine(one, use)}`,
    );
  }

  /** Says what the project's files already show. */
  noteSettings(): void {
    const line = this.user.command.length === 0 ? null : describeOtherRedis(this.other);
    const remote = this.user.use === 'tests' ? describeRemoteRedis(this.other) : null;
    for (const text of [...this.launchers, line, remote]) if (text !== null) this.write(`Note: ${text}\n`);
  }

  /** Resolves once `signal` is aborted. */
  watch(signal: AbortSignal): Promise<void> {
    const { checkout } = this.user;
    const redis = new Set([
      REDIS_PORT,
      ...this.other.ports,
      ...(checkout === undefined ? [] : portsOf(checkout)),
    ]);
    return watchBypasses(
      { own: () => portsOf(this.target.backend), redis },
      (bypass) => this.noteBypass(bypass),
      signal,
    );
  }

  /** For the end of the command. It says nothing if a note has already named the Redis that was used instead. */
  async noteIfUnused(sinceMs: number): Promise<void> {
    if (this.reached.size > 0) return;
    const { backend } = this.target;
    const unused = await Promise.all(backend.nodes.map(({ id }) => isUnusedSince(sinceMs, backend, id)));
    if (unused.includes(false)) return;
    const isOwnPort = portsOf(backend).includes(REDIS_PORT);
    // Without an answer, the note only lacks a hint.
    const isTaken =
      !isOwnPort &&
      (await systemTable()
        .isListenedOn(REDIS_PORT)
        .catch(() => false));
    const causes =
      this.user.command.length === 0
        ? ['Without a command, "dev" gives its address to no program. Use: conclave dev -- COMMAND']
        : [
            ...this.knownCauses(),
            ...this.guessedCauses(isOwnPort ? null : REDIS_PORT, isTaken),
            ...(isTaken
              ? [`A program listens on port ${REDIS_PORT}. A short connection to it may have gone unseen.`]
              : []),
          ];
    const name = this.user.use === 'dev' ? `cluster "${backend.name}"` : 'the temporary cluster';
    this.write(formatNote(`no client has connected to ${name}. If one should have:`, causes));
  }

  private noteBypass(bypass: Bypass): void {
    const { isOwnServer, port } = bypass;
    const { checkout } = this.user;
    const isCheckout = checkout !== undefined && portsOf(checkout).includes(port);
    const server = isCheckout ? 'the cluster of this checkout, with your own data,' : 'another Redis';
    this.reached.add(port);
    const causes = isOwnServer ? ['Your command has started that Redis itself.'] : this.causesOf(bypass);
    this.write(
      formatNote(
        `${programText(bypass)} is using ${server} on port ${port}. Likely ${causes.length === 1 ? 'cause' : 'causes'}:`,
        causes,
      ),
    );
  }

  private causesOf({ invocation, port }: Bypass): readonly string[] {
    const lost = lostVariables(invocation, this.target.variables);
    if (lost.length > 0)
      return this.launchers.length > 0
        ? this.launchers
        : [`A script or launcher has dropped or replaced ${listedWithin(lost)} on the way to it.`];
    const known = this.knownCauses();
    return known.length > 0 && this.other.ports.has(port)
      ? known
      : [...known, ...this.guessedCauses(port, true)];
  }

  private knownCauses(): readonly string[] {
    const { leftOut = [] } = this.user;
    const { remaining } = this.other;
    return [
      ...this.launchers,
      ...(remaining.length === 0
        ? []
        : [`Another local Redis is named by ${listedSources(remaining)}. See: conclave init`]),
      ...(leftOut.length === 0
        ? []
        : [`The file may not set ${listedWithin(leftOut)} yet. See: conclave trust`]),
    ];
  }

  /** `port`: the one that the code may contain; null if the cluster has the usual one already. */
  private guessedCauses(port: number | null, isTaken: boolean): readonly string[] {
    const { folder, use } = this.user;
    const { overridden } = this.other;
    const setting =
      use === 'dev' && folder !== undefined
        ? `put "port": ${port} into ${PROJECT_FILE}`
        : `add --port ${port}`;
    return [
      ...(port === null
        ? []
        : [`The address may be in the code. Then ${isTaken ? `free port ${port}, and ` : ''}${setting}.`]),
      overridden.length === 0
        ? `The program may read a variable that "conclave env" does not print. Then add it to "env" in ${PROJECT_FILE}.`
        : `The program may prefer ${listedSources(overridden)} to its environment.`,
    ];
  }
}

export function portsOf({ endpointPort, nodes }: Backend): readonly number[] {
  return [...(endpointPort === null ? [] : [endpointPort]), ...nodes.map(({ clientPort }) => clientPort)];
}

function formatNote(fact: string, causes: readonly string[]): string {
  return [`Note: ${fact}`, ...causes.map((cause) => `  - ${cause}`), TURN_OFF].join('\n');
}

/** As in `node worker.js (process 123)`. */
function programText({ invocation, pid }: Bypass): string {
  const name = programName(invocation.words);
  return name === '' ? `process ${pid} of your command` : `${toPrintableText(name)} (process ${pid})`;
}

/** False if the node cannot say, since it may have had a client before it failed. */
async function isUnusedSince(sinceMs: number, backend: Backend, node: string): Promise<boolean> {
  try {
    const timeoutMs = backend.answerTimeoutMs;
    const keys = await backend.keys({ nodes: [node], consistency: 'linearizable', timeoutMs, isProbe: true });
    // A long script shows that a client has come, and Ctrl-C must not wait for it.
    const timer = setInterval(
      () => backend.observer.longScripts().length > 0 && keys.close(),
      SCRIPT_CHECK_MS,
    );
    const reply = await keys.send(['TRACE', 'USAGE']).finally(() => {
      clearInterval(timer);
      keys.close();
    });
    const usage = mapOf(USAGE_FIELDS).read(reply);
    return usage?.clients === 0 && usage.lastUsedMs !== null && usage.lastUsedMs < sinceMs;
  } catch (error) {
    if (isOperatingError(error)) return false;
    throw error;
  }
}
