/** `conclave events`. */

import { string } from '@oclif/core/args';
import { boolean, string as stringFlag } from '@oclif/core/flags';
import { formatJson } from '../src/base/text/printable.js';
import { isStopped } from '../src/cluster/api/status.js';
import { type ClusterEvent, EVENT_TYPES } from '../src/contracts/trace/events.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { shardChoiceFlag, shardOf } from '../src/ui/cli/clusters/shard-flags.js';
import { ignored, ignoredGlobals, UNDER_JSON, WITHOUT_SHARDS } from '../src/ui/cli/flags/ignored-flags.js';
import { LIMIT_FLAG, limitDefault } from '../src/ui/cli/flags/shared-flags.js';
import { wholeFlag } from '../src/ui/cli/flags/value-flags.js';
import { chooseEvents } from '../src/ui/cli/logs/event-choice.js';
import { streamEvents } from '../src/ui/cli/logs/event-stream.js';
import { formatEvent } from '../src/ui/cli/logs/event-text.js';
import { sinceFlag } from '../src/ui/cli/points/point.js';

/** Only the processes matter, so a node that hangs must not delay the first event. */
const LOOK_MS = 100;
const SHOWN_EVENTS = 100;

export default class Events extends BaseCommand {
  static override summary = 'Show the events of a cluster.';
  static override description =
    `Prints elections, votes, role changes, commits, snapshots and connection changes in time order, one JSON object per line. With --json but without --follow, prints one array.

Of several commitAdvanced or operationsChosen events in a row, only the last is shown; name the type with --type to see them all.

With shards, an event names its shard. Elections and commits without one are those of the metadata group.`;
  static override examples = [
    '<%= config.bin %> events',
    '<%= config.bin %> events --follow --text',
    '<%= config.bin %> events --shard 3 --since 5m --text',
    '<%= config.bin %> events n1 --type roleChanged --type leaderChanged',
    '<%= config.bin %> events --follow | jq \'select(.type == "roleChanged")\'',
  ];

  static override args = {
    nodes: string({ multiple: true, ignoreStdin: true, description: 'Nodes to include (default: all).' }),
  };

  static override flags = {
    ...ignoredGlobals({
      timeout: [
        [
          '--follow continues until Ctrl-C.',
          ({ args, flags }) => flags.follow === true && args.nodes === undefined,
        ],
      ],
    }),
    follow: boolean({ char: 'f', description: 'Keep printing new events until Ctrl-C.' }),
    limit: wholeFlag(0)({
      ...LIMIT_FLAG,
      description: `Number of past events to show ${limitDefault(SHOWN_EVENTS)}`,
    }),
    since: sinceFlag(),
    type: stringFlag({
      char: 't',
      multiple: true,
      multipleNonGreedy: true,
      options: EVENT_TYPES,
      description: 'Show only events of this type; repeatable.',
      helpValue: 'TYPE',
    }),
    shard: shardChoiceFlag({
      description: 'Show only the events of this shard, or of that of key=KEY, and those about whole nodes.',
      ...ignored(WITHOUT_SHARDS),
    }),
    text: boolean({ description: 'Print a time and a sentence instead of JSON.', ...ignored(UNDER_JSON) }),
  };

  protected override isHarmless = true;

  async run(): Promise<readonly ClusterEvent[] | undefined> {
    const { args, flags } = await this.parse(Events);
    const { since, type: types = [] } = flags;
    const limit = this.listLimit(flags.limit, SHOWN_EVENTS);
    const sinceMs = since?.timeMs ?? 0;
    if (since?.reading !== undefined) this.warning(since.reading);
    const backend = this.backend(flags);
    const timeoutMs = this.timeoutMs(flags);
    const shard = shardOf(flags.shard, backend);
    if (backend.isAttached && args.nodes !== undefined)
      this.warning('The nodes are ignored: an attached cluster has only the events of its gateway.');
    const nodes = args.nodes === undefined ? null : await backend.resolve(args.nodes, timeoutMs);
    const isText = flags.text && !this.jsonEnabled();
    const format = (event: ClusterEvent): string =>
      `${isText ? formatEvent(event, this.paint) : formatJson(event)}\n`;
    if (!flags.follow) {
      const choose = (all: readonly ClusterEvent[]): readonly ClusterEvent[] =>
        chooseEvents(
          all.filter(({ time }) => time >= sinceMs),
          types,
        );
      const onMissing = (node: string): void =>
        this.warning(`${node} does not answer, so its events are missing.`);
      const all = await backend.observer
        .recentEvents({
          nodes,
          shard,
          count: Number.POSITIVE_INFINITY,
          timeoutMs,
          choose,
          onMissing,
        })
        .catch(async (error: unknown) => {
          throw await backend.explain(error, nodes, null);
        });
      const events = all.slice(Math.max(0, all.length - limit));
      this.print(events.map(format).join(''));
      if (events.length < all.length)
        this.warning(`These are the last ${limit} of ${all.length} events. Raise --limit to see more.`);
      return events;
    }
    if (!backend.isAttached && isStopped(await backend.describe(LOOK_MS)))
      this.remark(`"${backend.name}" is stopped. Its events will appear once it starts.\n`);
    const show = (event: ClusterEvent): void => this.context.write(format(event));
    await this.followCluster(backend, (signal) =>
      streamEvents(backend.observer, { nodes, shard, recentCount: limit, sinceMs, types }, show, signal),
    );
    return undefined;
  }
}
