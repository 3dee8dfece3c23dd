/** A program that writes the own keys: all types, with times to live, in several databases, alone and in scripts and transactions. */
import type { Random } from '../../../../base/random/random.js';
import { isOperatingError } from '../../../../cluster/api/client-error.js';
import type { Keys } from '../../../../cluster/api/keys.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { isAlone } from './kept-past.js';
import { OWN_PREFIX } from './key-states.js';
import { Terminal } from './terminal.js';

export const DATABASES = [0, 1, 15];
/** A key usually has the type that its name says. */
const TYPES = ['string', 'hash', 'list', 'set', 'zset', 'stream'] as const;
/** The longest is one that a rewind sets without sending the value again. */
const TTLS_MS = [5, 100, 500, 30_000, 10_000_000, 10_000_000];
/** A collection with such an element is a large one. */
const LONG_BYTES = 5000;
const PAUSE_MS_MAX = 700;
const HURRIED_PAUSE_MS_MAX = 4;
const PIPELINE_MAX = 6;
const BULK_KEYS = 40;
const SCRIPT = 'return redis.pcall(unpack(ARGV))';

type Words = readonly string[];

export function drawKey(random: Random, type: string = random.pick(TYPES)): string {
  return `${OWN_PREFIX}${type}${random.pick(['', ':x:1'])}`;
}

export class KeyWriter implements Client {
  readonly name = 'writer';
  isIdle = true;
  private readonly terminal: Terminal;
  private readonly random: Random;
  private hurriedWrites = 0;
  private wake = (): void => {};

  constructor(private readonly world: ClientWorld) {
    this.terminal = new Terminal(world, this.name);
    this.random = world.random.of(this.name);
    this.work().catch(this.terminal.program.failed);
  }

  /** The next writes follow each other closely, so that some fall between the steps of an operation. */
  hurry(writes: number): void {
    this.hurriedWrites = writes;
    this.wake();
  }

  end(): void {
    this.terminal.program.end();
  }

  private async work(): Promise<void> {
    const { random, terminal, world } = this;
    const connections = DATABASES.map((database) => ({
      database,
      keys: terminal.open({ nodes: null, database }),
    }));
    this.hurriedWrites = 20;
    while (!world.isEnding()) {
      const { database, keys } = random.pick(connections);
      this.isIdle = false;
      await this.write(keys, database).catch((error: unknown) => {
        // The model sees what each write has done, so no reply matters.
        if (!isOperatingError(error)) throw error;
      });
      this.isIdle = true;
      this.hurriedWrites -= 1;
      await new Promise<void>((resolve) => {
        this.wake = resolve;
        terminal.host.after(
          random.between(0, this.hurriedWrites > 0 ? HURRIED_PAUSE_MS_MAX : PAUSE_MS_MAX),
          resolve,
        );
      });
    }
  }

  private async write(keys: Keys, database: number): Promise<void> {
    const { random } = this;
    const draw = (): Words => (random.chance(0.8) ? this.drawChange() : this.drawGeneral(database));
    const drawRequest = (): readonly Words[] => {
      if (random.chance(0.15)) return [['MULTI'], draw(), this.drawGeneral(database), draw(), ['EXEC']];
      return [random.chance(0.1) ? ['EVAL', SCRIPT, '0', ...draw()] : draw()];
    };
    // Only `send` connects. A pipeline costs the run hardly more than one command.
    if (keys.connectedTo === null) await keys.send(draw());
    await keys.pipeline(Array.from({ length: random.integer(1, PIPELINE_MAX) }, drawRequest).flat());
  }

  private drawChange(): Words {
    const { random } = this;
    const type = random.pick([...TYPES, 'string', 'hash'] as const);
    const key = drawKey(random, type);
    const small = (): string => String(random.integer(1, 4));
    const value = random.chance(0.015) ? small().repeat(LONG_BYTES) : small();
    const ttlMs = String(random.pick(TTLS_MS));
    const choices: Record<typeof type, readonly Words[]> = {
      string: [
        ['SET', key, value],
        ['SET', key, value],
        ['SET', key, value, 'PX', ttlMs],
        ['APPEND', key, small()],
      ],
      hash: [
        ['HSET', key, small(), value, small(), small()],
        ['HSETEX', key, 'PX', ttlMs, 'FIELDS', '1', small(), value],
        ['HDEL', key, small()],
      ],
      list: [
        ['RPUSH', key, value, small(), small()],
        ['LPUSH', key, value],
        ['LPOP', key],
        ['LSET', key, '1', value],
        ['LREM', key, '1', small()],
      ],
      set: [
        ['SADD', key, value, small()],
        ['SADD', key, small()],
        ['SPOP', key],
      ],
      zset: [
        ['ZADD', key, small(), value],
        ['ZINCRBY', key, '0.1', small()],
        ['ZPOPMIN', key],
      ],
      stream: [
        ['XADD', key, 'MAXLEN', '3', '*', 'field', value],
        ['XGROUP', 'CREATE', key, 'group', '0', 'MKSTREAM'],
        ['XREADGROUP', 'GROUP', 'group', small(), 'COUNT', '1', 'STREAMS', key, '>'],
      ],
    };
    return random.pick(choices[type]);
  }

  /** A command for keys of any type. Flushes and swaps spare database 0, which has the keys of the other clients. */
  private drawGeneral(database: number): Words {
    const { random } = this;
    const [key, other] = [drawKey(random), String(random.pick(DATABASES))];
    const bulk = Array.from({ length: BULK_KEYS }, (_, at) => [`${OWN_PREFIX}bulk:${at}`, other]).flat();
    const ofDatabases = [
      ['SWAPDB', '1', '15'],
      ['SWAPDB', '15', '15'],
      database === 0 ? ['MSET', ...bulk] : ['FLUSHDB'],
    ];
    return random.pick([
      ['DEL', key, drawKey(random), `${OWN_PREFIX}bulk:${random.integer(0, BULK_KEYS)}`],
      ['PEXPIRE', key, String(random.pick(TTLS_MS))],
      ['PEXPIRE', key, String(TTLS_MS.at(-1))],
      ['PERSIST', key],
      ['RENAME', key, drawKey(random)],
      ['MOVE', key, other],
      ['COPY', key, drawKey(random), 'DB', other, 'REPLACE'],
      isAlone(this.world.plan) && random.chance(0.2) ? ['FLUSHALL'] : random.pick(ofDatabases),
    ]);
  }
}
