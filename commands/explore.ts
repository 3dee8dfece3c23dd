/** `conclave explore`. */

import { inheritedDescriptors } from '../src/base/process/inherited-descriptors.js';
import { checkCommand } from '../src/base/process/run-program.js';
import { settingFlag } from '../src/ui/cli/clusters/setting-flags.js';
import { checkExploreFlags, exploreFlags } from '../src/ui/cli/explore/explore-flags.js';
import { exploreTests } from '../src/ui/cli/explore/run-explore.js';
import { ignoredGlobals, ONLY_TEMPORARY, replacingYesFlag } from '../src/ui/cli/flags/ignored-flags.js';
import { commandArgument } from '../src/ui/cli/flags/value-flags.js';
import { clusterFlags, TemporaryCommand } from '../src/ui/cli/run/cluster-flags.js';

export default class Explore extends TemporaryCommand {
  static override summary = 'Find the bugs that failures of Redis cause in your tests.';
  static override description =
    `Runs everything after "--" on a temporary cluster that answers as one Redis, at $REDIS_URL or at --port. Two runs without faults show what each test sends. Further runs have one fault in the body of each test: calls overlap, a client stops, a key or a lock expires, a request or its reply is lost, or the server fails over.

The report has one entry for each cause, with its line: a race, a key that never expires, a lost value, a lock of another owner, a write that was applied twice, a wrong result, or a test that hung. What the client library does by itself is one entry at the end. Each was confirmed by running a test alone. A test that only reports the injected error is no finding. If that error leaves a call half done, the call is listed at the end, and fails only --atomic.

It works test by test with pytest, Vitest, Jest, Mocha, node:test, Minitest and RSpec, also behind a script, and needs no change to your project. Any other command counts as one test. The command gets no input, and its output goes into a file for each run. Ctrl-C prints the report so far.

The command runs many times, with every step that a plain run reaches. Steps behind a failing test runner run only with --keep-going.

Exits with code 1 if there is a finding that is not accepted, or if nothing was tested. If anything was left out, the last line says so, and --strict makes that code 1 too.`;
  static override examples = [
    '<%= config.bin %> explore -- npm test',
    '<%= config.bin %> explore --project -- npm test',
    '<%= config.bin %> explore --port 6379 --budget 5m -- pytest tests/test_orders.py',
    '<%= config.bin %> explore --effects "silence,error OOM" --commands @script -- npm test',
    '<%= config.bin %> explore --effects overlap -- npm test',
    '<%= config.bin %> explore --accept "Gaps between IDs do no harm." -- npm test',
    '<%= config.bin %> explore --keep-going -- sh -c "npm run unit && npm run integration"',
    '<%= config.bin %> explore --strict --junit explore.xml -- bundle exec rake test',
  ];

  static override needsProcess = true;

  static override args = { command: commandArgument };

  static override flags = {
    ...ignoredGlobals({ cluster: [ONLY_TEMPORARY] }),
    ...exploreFlags,
    yes: { ...replacingYesFlag('junit'), helpGroup: 'REPORT' },
    ...clusterFlags,
    nodes: settingFlag('nodes', 'run', 'Number of nodes (default: 1, since these faults need no more).'),
  };

  async run(): Promise<void> {
    const { args, flags } = await this.parse(Explore);
    const { context } = this;
    const { command } = args;
    checkCommand(command);
    checkExploreFlags(flags);
    const stdio = inheritedDescriptors();
    const wanted = await this.wanted(flags, { nodes: 1, isExploring: true });
    const timeoutMs = this.timeoutMs(flags);
    await this.withNotes(flags, command, async (notes) => {
      const setup = { context, command, stdio, ...wanted, faults: flags.fault ?? [], timeoutMs, notes };
      context.setExitCode(await exploreTests(setup, flags, this.jsonEnabled(), this.outputs(flags)));
    });
  }
}
