/**
 * Operations on collections, scripts and messages. Their history stays easy to check: no element is added twice, collections
 * stay short, and few operations connect two keys.
 */
import type { Random } from '../../base/random/random.js';
import type { CommandWords } from '../check/history.js';
import { scriptCall } from '../check/model/scripts.js';

/** Every engine supports these. */
export const ONE_KEY_KINDS = ['list', 'hash', 'set', 'sortedSet', 'stream', 'script'] as const;
/** These need an engine with one order for all keys. */
const ORDERED_KINDS = ['move', 'blockingPop', 'publish'] as const;
export const APPLICATION_KINDS = [...ONE_KEY_KINDS, ...ORDERED_KINDS] as const;
export type ApplicationKind = (typeof APPLICATION_KINDS)[number];

/** Three such elements make a collection too large to be stored as one packed value. */
export const LONG_ELEMENT_BYTES = 1400;

/** The fields of a hash, and the scores of a sorted set. */
const FIELDS = 4;
const STREAM_LENGTH_MAX = '4';
/** Each write with an unknown outcome multiplies the possible states of a key. After this many, a new key replaces it. */
const UNKNOWN_WRITES_MAX = 3;
const GROUP = 'workers';
const BLOCK_MS = [20, 200];

export interface ApplicationOptions {
  /** Begins the name of every key. */
  readonly prefix: string;
  readonly channel: string;
  /** Elements are padded to this length. */
  readonly elementBytes: number;
}

type Draw = () => CommandWords;

export class ApplicationSource {
  private elements = 0;
  private streamEntries = 0;
  /** By the name that a key and its replacements share. */
  private readonly unknownWrites = new Map<string, number>();

  constructor(
    private readonly options: ApplicationOptions,
    private readonly random: Random,
  ) {}

  /** Commands that read all that operations of this kind may change. */
  readsOf(kind: ApplicationKind): readonly CommandWords[] {
    const list = ['LRANGE', this.key('list'), '0', '-1'];
    const set = ['SMEMBERS', this.key('set')];
    const sortedSet = ['ZRANGE', this.key('zset'), '0', '-1'];
    const reads: Readonly<Record<ApplicationKind, readonly CommandWords[]>> = {
      list: [list],
      hash: [['HGETALL', this.key('hash')]],
      set: [set],
      sortedSet: [sortedSet],
      stream: [['XRANGE', this.key('stream'), '-', '+']],
      script: [['GET', this.key('count')], set, ['XLEN', this.key('stamps')]],
      move: [list, set, ['LRANGE', this.key('taken'), '0', '-1']],
      blockingPop: [list, sortedSet],
      publish: [['GET', this.key('announced')]],
    };
    return reads[kind];
  }

  next(kind: ApplicationKind): CommandWords {
    return this.random.pick(this[kind]())();
  }

  /** The outcome of this write is unknown. */
  noteUnknown(words: CommandWords): void {
    for (const [name, count] of this.unknownWrites) {
      if (words.includes(this.key(name))) this.unknownWrites.set(name, count + 1);
    }
  }

  private list(): readonly Draw[] {
    const key = this.key('list');
    return [
      () => ['RPUSH', key, this.element()],
      () => [this.random.pick(['LPUSH', 'RPUSH']), key, this.element(), this.element()],
      () => ['LPOP', key],
      () => ['LPOP', key],
      () => ['RPOP', key],
      () => (this.random.chance(0.5) ? ['LTRIM', key, '0', '3'] : ['LRANGE', key, '0', '-1']),
    ];
  }

  private hash(): readonly Draw[] {
    const key = this.key('hash');
    const field = (): string => `f${this.random.integer(1, FIELDS)}`;
    return [
      () => ['HSET', key, field(), this.element()],
      () => ['HSETNX', key, field(), this.element()],
      () => ['HINCRBY', key, 'count', '1'],
      () => ['HDEL', key, field()],
      () => (this.random.chance(0.5) ? ['HGET', key, field()] : ['HGETALL', key]),
    ];
  }

  private set(): readonly Draw[] {
    const key = this.key('set');
    return [
      () => ['SADD', key, this.element(), this.element()],
      () => ['SPOP', key],
      () => ['SPOP', key],
      () =>
        this.random.pick([
          ['SPOP', key],
          ['SMEMBERS', key],
        ]),
    ];
  }

  private sortedSet(): readonly Draw[] {
    const key = this.key('zset');
    return [
      () => ['ZADD', key, this.score(), this.element(), this.score(), this.element()],
      () => ['ZINCRBY', key, '1', 'count'],
      () => ['ZPOPMIN', key],
      () => ['ZPOPMIN', key],
      () => ['ZPOPMAX', key],
      () =>
        this.random.pick([
          ['ZPOPMAX', key],
          ['ZRANGE', key, '0', '-1'],
        ]),
    ];
  }

  private stream(): readonly Draw[] {
    const key = this.key('stream');
    const add = (): CommandWords => {
      this.streamEntries += 1;
      return ['XADD', key, 'MAXLEN', STREAM_LENGTH_MAX, '1-*', 'value', this.element()];
    };
    const recentId = (): string => `1-${Math.max(0, this.streamEntries - this.random.integer(1, 4))}`;
    return [
      add,
      add,
      () => ['XREADGROUP', 'GROUP', GROUP, 'worker', 'COUNT', '1', 'STREAMS', key, '>'],
      () => ['XACK', key, GROUP, recentId(), recentId()],
      () =>
        this.random.pick([
          ['XGROUP', 'CREATE', key, GROUP, '0', 'MKSTREAM'],
          ['XRANGE', key, '-', '+'],
        ]),
    ];
  }

  private script(): readonly Draw[] {
    return [
      () => scriptCall('increment', this.key('count')),
      () => scriptCall('stamp', this.key('stamps'), this.element()),
      () => scriptCall('draw', this.key('set')),
      () =>
        this.random.chance(0.4)
          ? ['SADD', this.key('set'), this.element(), this.element()]
          : scriptCall('increment', this.key('count')),
    ];
  }

  private move(): readonly Draw[] {
    const [list, taken, set] = [this.key('list'), this.key('taken'), this.key('set')];
    return [
      () => ['RPUSH', list, this.element()],
      () => ['RPUSH', list, this.element()],
      () => ['LMOVE', list, taken, 'LEFT', 'RIGHT'],
      () => ['LPOP', taken],
      () => scriptCall('claim', list, set),
      () => ['SPOP', set],
    ];
  }

  private blockingPop(): readonly Draw[] {
    const [list, sortedSet] = [this.key('list'), this.key('zset')];
    const timeout = (): string => String(this.random.pick(BLOCK_MS) / 1000);
    return [
      () => ['RPUSH', list, this.element()],
      () => ['BLPOP', list, timeout()],
      () => ['ZADD', sortedSet, this.score(), this.element()],
      () => ['BZPOPMIN', sortedSet, timeout()],
    ];
  }

  private publish(): readonly Draw[] {
    const { channel, prefix } = this.options;
    const message = (): string => `${prefix}${this.name()}`;
    return [
      () => ['PUBLISH', channel, message()],
      () => scriptCall('announce', this.key('announced'), channel, message()),
    ];
  }

  private key(name: string): string {
    const count = this.unknownWrites.get(name) ?? 0;
    this.unknownWrites.set(name, count);
    return `${this.options.prefix}${name}${1 + Math.floor(count / UNKNOWN_WRITES_MAX)}`;
  }

  private name(): string {
    this.elements += 1;
    return `e${this.elements}`;
  }

  private element(): string {
    return this.name().padEnd(this.options.elementBytes, '.');
  }

  private score(): string {
    return String(this.random.integer(1, FIELDS));
  }
}
