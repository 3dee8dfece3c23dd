/** A program that uses each operation on keys of conclave's own client, one at a time, and compares the answers with a map of its own. */

import { replyText } from '../../../../base/resp/reply-text.js';
import type { NodeAddress } from '../../../../cluster/api/backend.js';
import { isOperatingError, TEMPORARY_CODES } from '../../../../cluster/api/client-error.js';
import { ConnectionSettings } from '../../../../cluster/api/connection-commands.js';
import type { ClusterKeys } from '../../../../cluster/client/cluster-keys.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import { keyPrefixesOf } from '../../workload/key-prefixes.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { Actor, isUnknown, OTHER_DATABASE } from './actor.js';
import { startStranger } from './stranger.js';

const TRUE = 'replies are true';
const PAUSE_MS_MAX = 250;
/** Long enough for the client to doubt its connection. */
const REST_MS_MAX = 2500;
const HASTY_MS = 400;
/** If no node can be reached, the client reports what the stranger has said. */
const OUTAGE_CODES = [...TEMPORARY_CODES, 'PROTOCOL'];
const YEAR_MS = 365 * 86_400_000;

export function startKeys(world: ClientWorld): readonly Client[] {
  const actor = new Actor(world, 'keys');
  const stranger = startStranger(world);
  const user = new KeyUser(actor, stranger.address);
  if (!world.failsNoRequest) actor.keepLosingConnections(REST_MS_MAX);
  return [actor.repeat(PAUSE_MS_MAX, () => user.step()), stranger];
}

class KeyUser {
  private keys!: ClusterKeys;
  /** The errors that this client may get although a majority serves. */
  private excused: readonly string[] = [];
  /** Its keys begin with this. It changes whenever their values are in doubt. */
  private prefix = '';
  private starts = 0;
  private database = 0;
  private connectionName = '';
  /** By database, the values of the keys. */
  private databases: readonly Map<string, string>[] = [];

  constructor(
    private readonly actor: Actor,
    private readonly stranger: NodeAddress,
  ) {
    this.start();
  }

  async step(): Promise<void> {
    const { actor } = this;
    const { random } = actor;
    const steps = [this.put, this.put, this.put, this.increment, this.delete, this.get, this.read, this.scan];
    const rare = [
      this.pipeline,
      this.select,
      this.nameConnection,
      this.reset,
      this.misuse,
      this.wait,
      this.readStale,
    ];
    await random.pick(random.chance(0.7) ? steps : rare).call(this);
    if (random.chance(0.03)) await actor.sleep(REST_MS_MAX);
    if (random.chance(0.04)) this.restart();
    if (!random.chance(0.1)) return;
    actor.loseConnections();
    await actor.sleep(PAUSE_MS_MAX);
    await this.nameConnection();
  }

  private start(): void {
    const { actor } = this;
    const { random, world } = actor;
    const members = [...random.sample(actor.access.members, world.plan.nodes.length)];
    // The port of a node that was removed may belong to another program by now.
    if (random.chance(0.3)) members.unshift(this.stranger);
    const isHasty = random.chance(0.3);
    const times = isHasty ? { timeoutMs: HASTY_MS, patienceMs: world.plan.requestTimeoutMs } : {};
    this.excused = isHasty ? OUTAGE_CODES : [];
    this.keys = actor.openKeys({ ...times, members: () => members, settings: new ConnectionSettings() });
    this.starts += 1;
    // A scan must take the special characters literally.
    this.prefix = `keys[${this.starts}]*`;
    this.database = 0;
    this.connectionName = '';
    this.databases = [new Map(), new Map()];
  }

  private restart(): void {
    this.keys.close();
    this.start();
  }

  private get values(): Map<string, string> {
    return this.databases[this.database] ?? new Map();
  }

  private anyKey(): string {
    const { random, world } = this.actor;
    return `${this.prefix}${random.pick(keyPrefixesOf(world.plan))}${random.integer(1, 3)}`;
  }

  private someKeys(): readonly string[] {
    return [...new Set([this.anyKey(), this.anyKey(), this.anyKey()])];
  }

  /** Resolves with whether `work` has succeeded. Any failure but an unknown outcome promises that the map is still right. */
  private async expect(
    words: readonly string[],
    work: () => Promise<unknown>,
    expected: unknown,
  ): Promise<boolean> {
    const result = await this.actor.call(words, work, this.excused);
    if (isUnknown(result)) this.restart();
    if (isOperatingError(result)) return false;
    const [found, wanted] = [JSON.stringify(result), JSON.stringify(expected)];
    this.actor.require(found === wanted, TRUE, `got ${found} for ${words.join(' ')}, instead of ${wanted}`);
    return true;
  }

  private async put(): Promise<void> {
    const { actor, keys, values } = this;
    const key = this.anyKey();
    const value = String(actor.random.integer(0, 1000));
    const [options, isDone] = actor.random.pick([
      [{}, true],
      [{ ttlMs: YEAR_MS }, true],
      [{ ifAbsent: true }, !values.has(key)],
      [{ ifValue: values.get(key) ?? '' }, values.has(key)],
      [{ ifValue: 'other' }, false],
    ] as const);
    if ((await this.expect(['SET', key], () => keys.put(key, value, options), isDone)) && isDone)
      values.set(key, value);
  }

  private async increment(): Promise<void> {
    const { keys, values } = this;
    const key = this.anyKey();
    const sum = String(Number(values.get(key) ?? 0) + 7);
    if (await this.expect(['INCRBY', key], () => keys.increment(key, '7'), sum)) values.set(key, sum);
  }

  private async delete(): Promise<void> {
    const { keys, values } = this;
    const names = this.someKeys();
    const count = names.filter((name) => values.has(name)).length;
    // A failure may leave some of the keys deleted.
    if (!(await this.expect(['DEL', ...names], () => keys.delete(names), count))) this.restart();
    for (const name of names) values.delete(name);
  }

  private async get(): Promise<void> {
    const key = this.anyKey();
    await this.expect(['GET', key], () => this.keys.get(key), this.values.get(key) ?? null);
  }

  private async read(): Promise<void> {
    const names = this.someKeys();
    const expected = names.map((key) => ({ key, value: this.values.get(key) ?? null }));
    await this.expect(['MGET', ...names], () => this.keys.read(names), expected);
  }

  private async scan(): Promise<void> {
    const { keys, prefix, values } = this;
    await this.expect(
      ['SCAN', prefix],
      () => keys.scan(prefix, Math.max(1, values.size)),
      [...values.keys()].sort(),
    );
  }

  /** A pipeline is never repeated, so each of its commands may fail with its connection. */
  private async pipeline(): Promise<void> {
    const { actor, keys, values } = this;
    const key = this.anyKey();
    // It needs the connection of an earlier call, with the present settings.
    if (!(await this.expect(['GET', key], () => keys.get(key), values.get(key) ?? null))) return;
    const [set, refused, got] = await keys.pipeline([['SET', key, '5'], ['GET'], ['GET', key]]);
    actor.require(isOperatingError(refused), TRUE, 'got no error for a wrong command in a pipeline');
    if (!isOperatingError(set)) values.set(key, '5');
    if (isUnknown(set)) this.restart();
    else if (!isOperatingError(got))
      actor.require(got === (values.get(key) ?? null), TRUE, `got ${String(got)} for ${key} in a pipeline`);
  }

  private async select(): Promise<void> {
    const { plan } = this.actor.world;
    if (plan.sharding !== undefined || !ENGINES[plan.engine].hasSharedLog) return;
    const database = 1 - this.database;
    if (await this.expectText(['SELECT', `${database * OTHER_DATABASE}`], 'OK')) this.database = database;
  }

  /** The name is set again on each new connection. */
  private async nameConnection(): Promise<void> {
    const { actor, connectionName, keys } = this;
    if (
      !(await this.expect(
        ['CLIENT', 'GETNAME'],
        () => keys.send(['CLIENT', 'GETNAME']),
        connectionName || null,
      ))
    )
      return;
    const name = `name${actor.random.integer(0, 1000)}`;
    if (await this.expectText(['CLIENT', 'SETNAME', name], 'OK')) this.connectionName = name;
  }

  private async reset(): Promise<void> {
    if (!(await this.expectText(['RESET'], 'RESET'))) this.restart();
    this.database = 0;
    this.connectionName = '';
  }

  private expectText(words: readonly string[], text: string): Promise<boolean> {
    return this.expect(words, async () => replyText(await this.keys.send(words)), text);
  }

  /** A refused command has its own code, and leaves the client as it was. */
  private async misuse(): Promise<void> {
    const { actor, keys } = this;
    const { plan } = actor.world;
    const list = `list:${this.prefix}`;
    const readList = (): Promise<unknown> => keys.send(['RPUSH', list, '']).then(() => keys.get(list));
    const spread = plan.sharding
      ? 'CROSSSLOT'
      : ENGINES[plan.engine].hasTransactions
        ? 'REFUSED'
        : 'NOT_SUPPORTED';
    const misuses: [code: string, work: () => Promise<unknown>][] = [
      ['WRONGTYPE', readList],
      ['REFUSED', () => keys.send(['NOSUCHCOMMAND'])],
      ['REFUSED', () => keys.follow(['SUBSCRIBE'], () => {})],
      [spread, () => keys.send(['RENAME', '{a}missing', '{b}missing'])],
    ];
    const [code, work] = actor.random.pick(misuses);
    const result = await actor.call([code], work, [code, ...this.excused]);
    const isRefused = isOperatingError(result) && [code, 'MISCONF', ...OUTAGE_CODES].includes(result.code);
    actor.require(isRefused, TRUE, `got ${result} instead of the error ${code}`);
  }

  /** The time of a blocking command comes on top of the timeout. */
  private async wait(): Promise<void> {
    const { actor, keys } = this;
    if (!ENGINES[actor.world.plan.engine].hasLeader) return;
    const sentMs = actor.nowMs;
    const words = ['BLPOP', 'nothing', '0.6'];
    const result = await actor.call(words, () => keys.send(words), OUTAGE_CODES);
    if (isOperatingError(result)) return;
    actor.require(result === null, TRUE, 'popped an element that nobody had pushed');
    const isEarly = actor.world.losesNoReply && actor.nowMs - sentMs < 598;
    actor.require(!isEarly, 'waits last their time', 'was told early that the time of its BLPOP was over');
  }

  /** The node may be behind, but knows no key that was never written. */
  private async readStale(): Promise<void> {
    const { actor } = this;
    const keys = actor.openKeys({ consistency: 'stale', isProbe: true });
    await this.expect(['GET', 'nothing'], () => keys.get('nothing'), null);
    keys.close();
  }
}
