/** Disturbs operations, and checks what they leave: no data is gone, no process is orphaned, and the next `up` or `down` works. */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { errorMessage } from '../../../../src/base/errors/user-error.js';
import { Random } from '../../../../src/base/random/random.js';
import { findUnfinishedRebuilds } from '../../../../src/cluster/local/doctor/find-files.js';
import { findOrphans } from '../../../../src/cluster/local/doctor/find-processes.js';
import { askForMembers, requestContext } from '../../../../src/cluster/local/members/request-change.js';
import {
  requireClusterRecord,
  votingMembersOf,
} from '../../../../src/cluster/local/registry/cluster-record.js';
import { listLocks } from '../../../../src/cluster/local/registry/operation-lock.js';
import type { ClusterSettings } from '../../../../src/contracts/settings/cluster-settings.js';
import { TEST_SEED } from '../../../seed.js';
import { Computer } from '../memory/computer.js';
import { INSTALLED_RELEASE, nodesIn } from '../memory/node.js';
import { DISTURBANCES, type Disturbance, DisturbedCommand } from './disturbances.js';
import {
  control,
  nodesAfter,
  nodesOf,
  OPERATIONS,
  type OperationName,
  PATIENCE,
  type TriedOperation,
  up,
} from './operations.js';

/** Most of a trial's time goes to polling the nodes, so elections are short. */
const TIMING = { heartbeat: 8, 'election-timeout': 16 };
const EARLIER_RELEASE = { version: '0.10.0', clusterVersion: INSTALLED_RELEASE.clusterVersion - 1 };
/** With two shards, each has one of them. */
const KEYS = ['a', 'b'];

const SETUPS = { raft: {}, paxos: { engine: 'paxos' }, shards: { shards: 2 } } satisfies Record<
  string,
  ClusterSettings
>;
type Setup = keyof typeof SETUPS;

/** Under Paxos, a node cannot be rebuilt. */
export function operationsOn(setup: Setup): OperationName[] {
  return (Object.keys(OPERATIONS) as OperationName[]).filter(
    (name) => setup !== 'paxos' || name !== 'node rebuild',
  );
}

export const atMost = (count: number) => Object.fromEntries(DISTURBANCES.map((one) => [one, count]));

/** Tries each place, or so many of them as `trialsMax` allows, drawn by the seed. Returns what went wrong. */
export async function disturbEverywhere(
  setup: Setup,
  name: OperationName,
  trialsMax: Partial<Record<Disturbance, number>> = {},
): Promise<string[]> {
  const operation: TriedOperation = OPERATIONS[name];
  const random = new Random(TEST_SEED, `${setup} ${name}`);
  const plain = await Trial.of(setup, [operation]);
  const undisturbed = new DisturbedCommand(plain.computer);
  assert.ifError(await plain.run(undisturbed, operation));
  assert.deepEqual(nodesOf(plain.computer), nodesAfter(operation));
  await plain.check(random);

  const problems: string[] = [];
  for (const disturbance of DISTURBANCES) {
    const places = undisturbed.placesFor(disturbance);
    for (const at of random.sample(places, trialsMax[disturbance] ?? places.length)) {
      const trial = await Trial.of(setup, [operation]);
      const command = new DisturbedCommand(trial.computer, disturbance, at);
      try {
        const error = await trial.run(command, operation);
        assert.equal(command.calls[at], undisturbed.calls[at], 'the same seed must give the same calls');
        if (error === undefined)
          assert.deepEqual(nodesOf(trial.computer), nodesAfter(operation), 'a false success');
        await trial.check(random);
      } catch (error) {
        problems.push(`${disturbance} at ${at} (${command.calls[at]}): ${errorMessage(error)}`);
      }
    }
  }
  return problems;
}

/** The second command begins at a time that the seed draws. Either may be refused because of the other. */
export async function runTogether(setup: Setup, ...names: OperationName[]): Promise<void> {
  const random = new Random(TEST_SEED, `${setup} ${names}`);
  const operations = names.map((name): TriedOperation => OPERATIONS[name]);
  const trial = await Trial.of(setup, operations);
  const errors = await Promise.all(
    operations.map(async (operation, place) => {
      await trial.computer.system.sleep(place * random.between(0, random.pick([0.5, 5, 50])));
      return trial.run(new DisturbedCommand(trial.computer), operation);
    }),
  );
  assert.ifError(errors[0]);
  await trial.check(random);
}

class Trial {
  readonly computer = new Computer();

  private constructor(
    private readonly settings: ClusterSettings,
    private readonly operations: readonly TriedOperation[],
  ) {}

  /** The cluster is prepared for the first operation. */
  static async of(setup: Setup, operations: readonly TriedOperation[]): Promise<Trial> {
    const trial = new Trial({ ...SETUPS[setup], endpoint: true, ...TIMING }, operations);
    const { computer } = trial;
    const prepare = operations[0]?.prepare;
    if (!prepare) return trial;
    if (operations.some(({ isUpgrade }) => isUpgrade))
      computer.onNode = (node) => Object.assign(node, { release: EARLIER_RELEASE });
    await up(computer.clusters, PATIENCE, trial.settings);
    for (const key of KEYS) await computer.ask('n1', 'SET', key, 'kept');
    computer.onNode = () => undefined;
    await prepare(computer);
    return trial;
  }

  run(command: DisturbedCommand, { run }: TriedOperation): Promise<unknown> {
    return command.run((clusters, signal) => run(clusters, { ...PATIENCE, signal }, this.settings));
  }

  async check(random: Random): Promise<void> {
    const { computer, operations } = this;
    const { clusters, home } = computer;
    const exists = () => clusters.find('default') !== null;
    // The next command comes while nodes are still starting or stopping, or after that.
    await computer.system.sleep(random.pick([0, 15]));
    this.checkProcesses();
    const isWiped = operations.some(({ nodes }) => nodes.length === 0);
    if (exists() && (isWiped || random.chance(0.3))) {
      await control(clusters).takeDown(isWiped, PATIENCE);
      assert.deepEqual(computer.running(), [], 'down has left processes');
    }
    await up(clusters, PATIENCE, exists() ? {} : this.settings);
    if (!isWiped) await this.finish();
    this.checkProcesses();
    const { nodes, unfinished } = await clusters
      .open('default')
      .waitFor({ type: 'healthy', text: 'healthy' }, PATIENCE);
    assert.equal(unfinished, undefined);
    const expected = isWiped || !operations[0]?.prepare ? null : 'kept';
    for (const key of KEYS)
      assert.equal(
        (await computer.ask(random.pick(nodes).id, 'GET', key))?.toString() ?? null,
        expected,
        'data is gone',
      );
    await control(clusters).takeDown(true, PATIENCE);
    assert.deepEqual(
      [...computer.running(), ...listLocks(home), ...clusters.names()],
      [],
      'down has left something',
    );
  }

  /** Repeats the command if conclave says that it is unfinished, or if it has been taken back. */
  private async finish(): Promise<void> {
    const { clusters, home } = this.computer;
    const [operation, other] = this.operations;
    const unfinished = () => clusters.open('default').operations;
    if (operation !== undefined && other === undefined) {
      const isDue =
        operation.isUpgrade ||
        unfinished().length + findUnfinishedRebuilds(home).length > 0 ||
        !isDeepStrictEqual(nodesOf(this.computer), nodesAfter(operation));
      if (isDue) await operation.run(clusters, PATIENCE, {});
      assert.deepEqual(nodesOf(this.computer), nodesAfter(operation));
      for (const { release } of nodesIn(this.computer.system)) assert.equal(release, INSTALLED_RELEASE);
    }
    assert.deepEqual(unfinished(), []);
    const record = requireClusterRecord(home, 'default');
    const members = await askForMembers(requestContext(home, record, PATIENCE));
    const roles = members.flatMap(({ id, role }) => (role === 'removed' ? [] : `${id} ${role}`));
    assert.deepEqual(
      roles.sort(),
      [
        ...votingMembersOf(record).map((id) => `${id} voter`),
        ...record.members.filter(({ role }) => role === 'proxy').map(({ id }) => `${id} learner`),
      ].sort(),
    );
  }

  private checkProcesses(): void {
    assert.deepEqual(
      findOrphans(this.computer.home).map(({ finding }) => finding.message),
      [],
    );
  }
}
