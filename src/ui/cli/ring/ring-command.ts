/** The base of the ring commands: the flags that describe a ring, and the ring itself. */

import { custom, option } from '@oclif/core/flags';
import type { Input, ParserOutput } from '@oclif/core/interfaces';
import { UserError } from '../../../base/errors/user-error.js';
import { type Backend, countedNodesOf } from '../../../cluster/api/backend.js';
import type { ClusterStatus } from '../../../cluster/api/status.js';
import { checkZones } from '../../../cluster/api/zones.js';
import { parseZones, zoneNames, zonesOfFounders } from '../../../contracts/zones/zones.js';
import { HASH_NAMES, type HashName, Ring, type RingOptions } from '../../../protocols/ring/index.js';
import { zonesOfNodes } from '../../ring/zoned-ring.js';
import { BaseCommand, type GlobalFlags, type Parsed } from '../base-command.js';
import { clusterOf, ignoredGlobals, type Rule, withAny } from '../flags/ignored-flags.js';
import { NODES_FLAG } from '../flags/shared-flags.js';
import { reading, wholeFlag } from '../flags/value-flags.js';
import { listWarnings } from './list-warnings.js';
import { type NamedNode, parseNodesOrCount } from './node-names.js';
import { withRingErrors } from './ring-errors.js';

/** More tokens for one node have no benefit and would not fit in memory. */
const VIRTUAL_NODES_MAX = 1_000_000;

/** Options of the ring, apart from its nodes. */
export const ringOptionFlags = {
  'virtual-nodes': wholeFlag(
    1,
    VIRTUAL_NODES_MAX,
  )({
    description: 'Tokens of a node of weight 1 (default: 150; 160 for ketama).',
    helpValue: 'COUNT',
  }),
  hash: option({
    options: HASH_NAMES,
    description:
      'Hash function (default: murmur3). crc32 places keys like textbooks, and ketama like the npm package hashring. libketama rounds differently, so for some weights and numbers of nodes, a few keys have other owners there: each of 7 equal nodes has 156 tokens here, and 160 in libketama.',
  })(),
};

/** Nodes and options of the ring. */
export const ringFlags = {
  nodes: custom<readonly NamedNode[]>({ parse: reading(parseNodesOrCount) })({
    ...NODES_FLAG,
    description:
      'List such as a,b,c:2, where c has weight 2, or a:6379,b:6379, or a number of nodes (default: those of the cluster).',
    helpValue: 'LIST|COUNT',
  }),
  ...ringOptionFlags,
};

export const zonesFlag = custom<string>({ parse: reading(parseZones) })({
  description:
    'Zones that the nodes take in turn, such as a,b,c (default: those of the cluster). A preference list skips nodes whose zone it already has.',
  helpValue: 'ZONES',
});

const WITH_OWN_NODES: Rule = ['with --nodes, no cluster is used.', withAny('nodes')];

export const ringGlobalFlags = ignoredGlobals({
  cluster: [WITH_OWN_NODES],
  timeout: [
    WITH_OWN_NODES,
    [
      'this ring is computed without asking the nodes.',
      (line) => withAny('hash', 'virtual-nodes', 'zones', 'to')(line) || clusterOf(line)?.sharding === null,
    ],
  ],
});

export interface RingFlags extends GlobalFlags {
  readonly nodes?: readonly NamedNode[] | undefined;
  readonly 'virtual-nodes'?: number | undefined;
  readonly hash?: HashName | undefined;
  readonly zones?: string | undefined;
}

export abstract class RingCommand extends BaseCommand {
  protected override isHarmless = true;

  protected override async parse<F extends Parsed, B extends Parsed, A extends Parsed>(
    command: Input<F, B, A>,
    argv?: string[],
  ): Promise<ParserOutput<F, B, A>> {
    const parsed = await super.parse(command, argv);
    for (const sentence of listWarnings(parsed.raw)) this.warning(sentence);
    return parsed;
  }

  /** Uses `--nodes`, or the nodes of the cluster, which does not have to run. Throws a `UserError`. */
  protected ring(flags: RingFlags): Ring {
    const members = flags.nodes === undefined ? countedNodesOf(this.cluster(flags)) : [];
    const nodes = flags.nodes ?? members.map(({ id }) => ({ name: id }));
    checkZones({ zones: flags.zones }, nodes.length);
    const names = nodes.map(({ name }) => name);
    const zones = zonesOfFounders(names, flags.zones) ?? zonesOfNodes(members);
    if (flags.nodes === undefined && this.cluster(flags).sharding === null) this.remarkNoShards(flags);
    return withRingErrors(() => Ring.of(nodes, { ...ringOptions(flags), zones }));
  }

  /** Of the ring that `flags` describe. They include zones whose last node has left. */
  protected zoneNames(flags: RingFlags): readonly string[] {
    if (flags.zones !== undefined || flags.nodes !== undefined) return zoneNames(flags.zones);
    return [...(this.cluster(flags).zones?.keys() ?? [])];
  }

  /** The status of the cluster if it has shards; null if it has none, or if the flags describe a ring of their own. */
  protected async shardedStatus(flags: RingFlags): Promise<ClusterStatus | null> {
    if (flags.nodes !== undefined) return null;
    const backend = this.cluster(flags);
    if (backend.sharding === null) return null;
    if (flags.hash !== undefined || flags['virtual-nodes'] !== undefined || flags.zones !== undefined) {
      this.warning(
        `With ${flags.zones === undefined ? '--hash or --virtual-nodes' : '--zones'}, this is not the ring that places the shards of "${backend.name}".`,
      );
      return null;
    }
    const status = await backend.describe(Math.min(this.timeoutMs(flags), backend.answerTimeoutMs));
    if (status.holders === undefined) {
      this.warning(
        `No node of "${backend.name}" answers, so this assumes equal weights and no unfinished move.`,
      );
    }
    return status;
  }

  /** At a prompt the remark has one line, so that the dashboard has room for it beside the answer. */
  private remarkNoShards(flags: RingFlags): void {
    const { context } = this;
    const fact = 'This cluster has no shards, so every node stores every key';
    if (context.writeOnce === undefined)
      context.writeMessage(`${fact}. The ring only shows where a key would go, and ignores hash tags.\n`);
    else context.writeOnce(this.clusterName(flags), `${fact}, whoever owns it.\n`);
  }

  private cluster(flags: RingFlags): Backend {
    try {
      return this.backend(flags);
    } catch (error) {
      if (!(error instanceof UserError) || error.code !== 'UNKNOWN_CLUSTER') throw error;
      const hint = `${error.hint}\nOr list nodes, which needs no cluster: --nodes a,b,c`;
      throw new UserError(error.code, error.message, hint, error.kind);
    }
  }
}

function ringOptions(flags: RingFlags): RingOptions {
  return { hash: flags.hash, virtualNodes: flags['virtual-nodes'] };
}
