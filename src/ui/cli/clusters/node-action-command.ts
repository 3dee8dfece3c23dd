/** The base of commands that act on nodes, such as `node kill`. */

import { string } from '@oclif/core/args';
import { usageError } from '../../../base/errors/user-error.js';
import { type Backend, controlOf } from '../../../cluster/api/backend.js';
import { clusterOption } from '../../../cluster/api/clusters.js';
import type { NodeAction, NodeActionResult } from '../../../cluster/api/control.js';
import { PROJECT_FILE } from '../../../cluster/api/settings.js';
import type { ClusterStatus } from '../../../cluster/api/status.js';
import { processName } from '../../../contracts/members/proxy-name.js';
import { SELECTOR_WORDS } from '../../../contracts/report/node-names.js';
import type { ShardMove } from '../../../contracts/shards/moves.js';
import { BaseCommand, type GlobalFlags } from '../base-command.js';
import { groupNote, rollingNote } from './action-notes.js';
import { formatFailures } from './failures-text.js';
import { START_PROGRESS_LINE_MS, showStart } from './start-progress.js';

/** Only the processes matter, so a node that hangs must not delay the command. */
const LOOK_MS = 100;

const SELECTOR_HELP = `Nodes such as n1, n1,n3, zone:b or proxy, or one of ${SELECTOR_WORDS.join(', ')}. These words select only nodes on which the command has an effect. With shards, leader is that of the metadata group; for one shard, use leader:3, followers:3 or replicas:key=user:1001.`;

export interface NodeActionOutput {
  readonly cluster: string;
  readonly nodes: readonly NodeActionResult[];
  /** Present after a change of the members of a cluster with shards. */
  readonly moves?: readonly ShardMove[];
}

export function formatOutcome({ id, outcome, pid }: NodeActionResult): string {
  return `${processName(id)} ${outcome}${pid === null ? '' : ` (pid ${pid})`}\n`;
}

export abstract class NodeActionCommand extends BaseCommand {
  static override args = {
    selector: string({ required: true, ignoreStdin: true, description: SELECTOR_HELP }),
  };

  protected abstract readonly action: NodeAction;

  async run(): Promise<NodeActionOutput> {
    // The parser ignores inherited static fields, so they are passed explicitly.
    const { args, baseFlags, enableJsonFlag } = NodeActionCommand;
    const parsed = await this.parse({ args, baseFlags, enableJsonFlag, flags: {} });
    return this.act(parsed.args.selector, parsed.flags);
  }

  protected async act(selector: string, flags: GlobalFlags): Promise<NodeActionOutput> {
    const backend = this.backend(flags);
    const control = controlOf(backend);
    if (this.action === 'start' || this.action === 'restart') await this.requireAppliedFile(backend);
    const timeoutMs = this.timeoutMs(flags);
    const progress = this.progress(START_PROGRESS_LINE_MS);
    const action = `${this.action === 'restart' ? 'Restarting' : 'Starting'} ${selector}`;
    const onProgress = (status: ClusterStatus): void => showStart(progress, action, status);
    const nodes = await this.context
      .interruptible((signal) =>
        control.act(this.action, selector, { timeoutMs, signal, onProgress, untilApplied: true }),
      )
      .finally(() => progress.clear());
    for (const node of nodes) this.print(formatOutcome(node));
    this.remark(formatFailures(nodes.flatMap(({ failure }) => failure ?? [])));
    this.remark(groupNote(backend, this.action, selector, nodes) + rollingNote(backend, selector, nodes));
    return { cluster: backend.name, nodes };
  }

  /** A node that joins others must have their settings. The first one would keep out what the project's file has changed since. */
  private async requireAppliedFile(backend: Backend): Promise<void> {
    const { name } = backend;
    if (this.clusters.settings.projectOf(name) === null) return;
    const { nodes } = await backend.describe(LOOK_MS);
    if (nodes.some(({ process }) => process === 'running' || process === 'paused')) return;
    const wanted = await this.wantedByFile(name);
    const plan = wanted && (await this.clusters.plan({ ...wanted, name, wait: true, rollback: true }));
    if (plan?.steps.some(({ action }) => action === 'change'))
      throw usageError(
        'CLUSTER_DIFFERS',
        `"${name}" is not as its ${PROJECT_FILE} describes it.`,
        `No node was started. Start it with: conclave up${clusterOption(backend)}`,
      );
  }
}
