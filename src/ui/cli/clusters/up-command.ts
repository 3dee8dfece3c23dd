/** What `up`, `dev` and `restore` share: they read the wanted cluster, start it, and report the result. */

import { relative } from 'node:path';
import { InterruptedError, isAbort } from '../../../base/errors/interrupted.js';
import { isBeyondLoopback } from '../../../base/system/bind-address.js';
import { formatCount, listed } from '../../../base/text/count.js';
import type { Paint } from '../../../base/text/paint.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { clusterOption, type UpPlan, type UpRequest, type UpResult } from '../../../cluster/api/clusters.js';
import { type ClusterStatus, settledNodesOf } from '../../../cluster/api/status.js';
import { schemeOf } from '../../../cluster/api/tls.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import type { ClusterSettings } from '../../../contracts/settings/cluster-settings.js';
import { BaseCommand, type GlobalFlags } from '../base-command.js';
import { givenFlags, type Tokens } from '../flags/given-flags.js';
import { READABLE_PASSWORD, warnOfReaders } from '../given-password.js';
import { describeUnapplied, wantedCluster } from '../wanted-cluster.js';
import { formatFailures } from './failures-text.js';
import { START_PROGRESS_LINE_MS, showStart } from './start-progress.js';
import { formatStatus } from './status-text.js';
import { zoneWarning } from './zones-text.js';

export abstract class StartCommand extends BaseCommand {
  /** `tokens`: the command line as oclif has parsed it. */
  protected async wanted(flags: ClusterSettings & GlobalFlags, tokens: Tokens): Promise<UpRequest> {
    const wanted = await wantedCluster(
      await this.project(flags),
      flags,
      givenFlags(flags, tokens),
      this.context,
    );
    return { ...wanted, name: this.clusterName(flags), wait: true, rollback: true };
  }

  /** Shows the progress. After Ctrl-C has aborted `signal`, it throws `InterruptedError` once the rollback is done. */
  protected async start(
    request: UpRequest,
    flags: GlobalFlags,
    signal: AbortSignal,
    progress = this.progress(START_PROGRESS_LINE_MS),
  ): Promise<UpResult> {
    try {
      return await this.clusters.up(request, {
        timeoutMs: this.timeoutMs(flags),
        isPatient: flags.timeout === undefined,
        signal,
        onProgress: (status) => showStart(progress, `Starting "${status.cluster}"`, status),
        onData: (text) => progress.update(text),
        onDataWarning: (text) => progress.warn(text),
        onWait: (operation, pid) => progress.update(`Waiting for "${operation}" (process ${pid}) …`),
      });
    } catch (error) {
      if (!isAbort(error)) throw error;
      throw new InterruptedError(
        request.rollback
          ? 'Interrupted; all changes were rolled back.'
          : `Interrupted; nodes that were started keep running. See: conclave status${clusterOption(this.clusters.named(request.name))}`,
      );
    } finally {
      progress.clear();
    }
  }

  /** What selects the cluster in advice. */
  protected optionFor({ name, project }: UpRequest, flags: GlobalFlags): string {
    return project && flags.cluster === undefined ? '' : clusterOption(this.clusters.named(name));
  }

  /** Says on standard error what the user should know although the start has succeeded. */
  protected remarkOn(request: UpRequest, flags: GlobalFlags, result: UpResult): void {
    // A password in the project is committed on purpose, and protects nothing on loopback.
    const isPublic =
      request.project?.usedKeys.includes('password-file') && !isBeyondLoopback(result.status.endpoint?.bind);
    if (result.hasLostPower)
      this.warning(
        'The machine went down while the cluster ran with "sync" off. The writes of its last moments may be missing; all earlier ones are intact.',
      );
    const { endpoint } = result.status;
    const wantsProxy = result.outcome === 'created' && request.settings['keep-connections'] !== false;
    if (wantsProxy && endpoint !== undefined && endpoint.proxy === undefined)
      this.remark(
        `With --no-wait, the endpoint keeps its connections only after: conclave up${this.optionFor(request, flags)}\n`,
      );
    if (result.exposesPassword) this.warning(READABLE_PASSWORD);
    if (result.tlsWarning !== undefined) this.warning(result.tlsWarning);
    if (result.hasOtherAddress)
      this.warning(
        'The cluster did not get the port that "conclave env" has printed. Run that command again.',
      );
    this.remark(
      (isPublic ? '' : warnOfReaders(request.defaults?.['password-file'])) +
        formatFailures(result.failed) +
        formatChangedData(result, this.optionFor(request, flags)),
    );
    if (result.ignored?.length) this.warning(describeIgnored(result));
    for (const setting of result.unapplied ?? []) this.warning(describeUnapplied(setting));
    const ofZones = zoneWarning(result.status, this.optionFor(request, flags));
    if (ofZones !== null) this.warning(ofZones);
    this.showNotices();
  }
}

export function formatPlan({ cluster, refused, steps, unapplied }: UpPlan): string {
  const todo = steps.map(({ text }, position) => `${position + 1}. ${toPrintableText(text)}`);
  const refusals = refused.map(
    ({ hint, key, reason }) => `--${key} would make the start fail. ${reason}\n${hint}`,
  );
  const skipped = unapplied.map((one) => describeUnapplied(one, 'would not be'));
  const isDone = steps.length + refused.length === 0;
  return [
    ...todo,
    ...(isDone ? [`Cluster "${cluster}" is already running.`] : []),
    ...refusals,
    ...skipped,
    'Nothing was changed.\n',
  ].join('\n');
}

const PROXY_CHANGES = {
  added: 'The endpoint now has a proxy, which keeps its connections open when a node fails.',
  repaired: 'The proxy was repaired, and keeps the connections of the endpoint open again.',
  removed:
    'The proxy was removed, so a node that fails closes its connections. To get it back, add --keep-connections.',
} as const;

/** The outcome, the status and commands to try next. `option` selects the cluster in those. */
export function formatUpResult(
  { caFile, endpointChange, ephemeral, gatewayPort, loaded = [], outcome, status, ...changes }: UpResult,
  paint: Paint,
  option: string = clusterOption({ name: status.cluster }),
  width?: number,
): string {
  const { proxyChange, started } = changes;
  const { cluster, engine } = status;
  if (gatewayPort !== undefined) {
    const state = outcome === 'already running' ? outcome : 'up again';
    return `The gateway to "${cluster}" is ${state} at ${schemeOf(status.tls)}://127.0.0.1:${gatewayPort}\n\n${formatStatus(status, paint, option, width)}`;
  }
  const { hasLeader } = ENGINES[engine];
  const nodes = settledNodesOf(status);
  // Without --wait, no node may answer yet.
  const { port } = status.endpoint ?? nodes.find((node) => node.reachable) ?? nodes[0] ?? {};
  const single = status.sharding === undefined ? (hasLeader ? 'leader' : 'random') : 'leader:key=greeting';
  const spare = status.zones?.filter((zone) => zone.survivesLoss && zone.nodes.length > 0) ?? [];
  // The first zone has the node that the other hints connect to.
  const zone = spare[1] ?? spare[0];
  const victim = zone === undefined ? single : `zone:${zone.name}`;
  const hints = [
    `conclave put greeting hello${option}`,
    `redis-cli${status.endpoint === undefined ? ' -c' : ''} -p ${port}${tlsFlags(status, caFile)}${status.password ? ' --askpass' : ''} get greeting`,
    ...(status.sharding === undefined ? [] : [`conclave ring lookup greeting${option}`]),
    `conclave dash${option}`,
    // The kill comes last, since it may end the node that redis-cli connects to. With a node down already, it could end the quorum.
    ...(nodes.every((node) => node.process === 'running') ? [`conclave node kill ${victim}${option}`] : []),
  ];
  const alsoEndpoint = endpointChange === undefined ? '' : ` and ${endpointChange} the endpoint`;
  const ofEndpoint = endpointChange && `The endpoint of cluster "${cluster}" was ${endpointChange}.`;
  const sentences = {
    created: `Cluster "${cluster}" is up: ${formatCount(started.length, 'new node')}.`,
    restarted: `Cluster "${cluster}" is up again, with its data.`,
    completed:
      started.length === 0
        ? `No node could be started${ofEndpoint ? `. ${ofEndpoint}` : `; the rest of cluster "${cluster}" is already running.`}`
        : `Started ${started.join(', ')}${alsoEndpoint}; the rest of cluster "${cluster}" was already running.`,
    'already running': ofEndpoint ?? `Cluster "${cluster}" is already running.`,
  };
  const ofProxy = proxyChange === undefined ? '' : `${PROXY_CHANGES[proxyChange]}\n`;
  const files = formatLoaded(loaded);
  const data = ephemeral ? '"conclave down" will delete its data.\n' : '';
  const hint =
    hasLeader && status.leader === null
      ? ''
      : `\nTry: ${hints.map((one) => paint('cyan', one)).join('\n     ')}\n`;
  return `${sentences[outcome]}\n${ofProxy}${files}${data}\n${formatStatus(status, paint, option, width)}${hint}`;
}

function tlsFlags({ clientCertificates, tls }: ClusterStatus, caFile: string | undefined): string {
  if (!tls) return '';
  return ` --tls${caFile ? ` --cacert ${shellWord(caFile)}` : ''}${clientCertificates ? ' --cert FILE --key FILE' : ''}`;
}

export function formatLoaded(files: readonly string[]): string {
  return files.map((file) => `Loaded ${toPrintableText(file)}.\n`).join('');
}

function describeIgnored({ ignored = [], status }: UpResult): string {
  const kind = status.sharding === undefined ? `Under ${status.engine}` : 'With shards';
  const verb = ignored.length === 1 ? 'has' : 'have';
  return `${kind}, ${listed(ignored.map((name) => `"${name}"`))} ${verb} no effect; the cluster runs as usual.`;
}

/** One line, or nothing. */
function formatChangedData({ changedData = [] }: UpResult, option: string): string {
  if (changedData.length === 0) return '';
  const [verb, pronoun] = changedData.length === 1 ? ['has', 'it was'] : ['have', 'they were'];
  const files = listed(changedData.map((file) => toPrintableText(relative('.', file))));
  return `${files} ${verb} changed since ${pronoun} loaded. To delete all keys and load the data again: conclave reset${option}\n`;
}
