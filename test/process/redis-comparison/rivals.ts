/** Redis 8 and Valkey 9. What they agree on is the reference for conclave's replies. */
import { expect } from 'vitest';
import { describedCommand } from '../../../src/base/resp/catalog/catalog.js';
import { freePort } from '../../cluster/local/free-ports.js';
import { differencesBetween, type ServerAddress, startRedis } from './comparison.js';
import { play, playAtOnce } from './conversation.js';
import { type IntendedDifference, intendedDifference } from './meant-differences.js';
import { parseLine, type Script } from './script.js';

const PROGRAMS = [process.env.CONCLAVE_CURRENT_REDIS ?? '', process.env.CONCLAVE_VALKEY ?? ''];
export const hasRivals = !PROGRAMS.includes('');
export const NEEDS_RIVALS = 'needs CONCLAVE_CURRENT_REDIS and CONCLAVE_VALKEY';
/** A comparison that leaves out more of a script shows too little. */
const DISPUTED_SHARE_MAX = 0.1;
/** In a short script, so many more lines may be disputed by chance. */
const DISPUTED_BY_CHANCE = 10;

interface Comparison {
  readonly protocol: 2 | 3;
  /** Intended differences besides the common ones. */
  readonly differences?: readonly IntendedDifference[] | undefined;
  /** Collects the reasons of the intended differences that occur. */
  readonly used?: Set<string>;
  /** Errors for what a cluster does not offer. They promise that nothing was done, so the rivals do not get these commands. */
  readonly refusal?: RegExp | undefined;
}

interface Played {
  readonly script: Script;
  /** The replies of each rival. */
  readonly expected: readonly (readonly string[])[];
  /** The positions of the lines on which they disagree, or after which a node is meant to have other data. */
  readonly disputed: readonly number[];
}

export class Rivals {
  private constructor(
    /** Redis, then Valkey. */
    readonly addresses: readonly ServerAddress[],
    private readonly stops: readonly (() => Promise<void>)[],
  ) {}

  static async start(): Promise<Rivals> {
    const addresses: ServerAddress[] = [];
    const stops: (() => Promise<void>)[] = [];
    for (const program of PROGRAMS) {
      const port = await freePort();
      stops.push(await startRedis(port, program));
      addresses.push({ host: '127.0.0.1', port });
    }
    return new Rivals(addresses, stops);
  }

  async stop(): Promise<void> {
    await Promise.all(this.stops.map((stop) => stop()));
  }

  /** For a script that was written by hand. Where the rivals disagree, the node must answer as one of them does. */
  async differencesIn(script: Script, node: ServerAddress, comparison: Comparison): Promise<string[]> {
    const [actual = [], ...expected] = await Promise.all(
      [node, ...this.addresses].map((address) => play(script, address, comparison.protocol)),
    );
    return differencesBetween(script, expected, actual, comparison.differences, comparison.used);
  }

  /** The first few differences in a random script. The node gets only the lines on which the rivals agree. */
  async differencesInRandom(
    whole: Script,
    playOnNode: (script: Script) => readonly string[] | Promise<readonly string[]>,
    comparison: Comparison,
  ): Promise<string[]> {
    const agreed = await this.agreedPart(whole, comparison);
    const answers = await playOnNode(agreed.script);
    const isDone = (_: unknown, at: number): boolean => comparison.refusal?.test(answers[at] ?? '') !== true;
    const done = { ...whole, lines: agreed.script.lines.filter(isDone) };
    expect(done.lines.length).toBeGreaterThan(whole.lines.length / 2);
    const { disputed, expected } = answers.every(isDone) ? agreed : await this.play(done, comparison);
    // Without the refused commands, the data is different, and so the rivals may disagree anew.
    const upToDispute = (replies: readonly string[]): readonly string[] => replies.slice(0, disputed[0]);
    const actual = upToDispute(answers.filter(isDone));
    return differencesBetween(
      done,
      expected.map(upToDispute),
      actual,
      comparison.differences,
      comparison.used,
    )
      .slice(0, 3)
      .map((text) => text.replace(/^(.{1500}).+/gm, '$1'));
  }

  /** After a disputed write, the rivals may have different data. So the script starts over without it. */
  private async agreedPart(whole: Script, comparison: Comparison): Promise<Played> {
    const leftOut: string[] = [];
    let played = await this.play(whole, comparison);
    while (played.disputed.length > 0) {
      const { lines } = played.script;
      const write = played.disputed.find((at) => !isRead(lines[at]!.source)) ?? lines.length;
      const dropped = played.disputed.filter((at) => at <= write);
      leftOut.push(...dropped.map((at) => lines[at]!.source.slice(0, 100)));
      expect(leftOut.length, `the rivals disagree on:\n${leftOut.join('\n')}\n`).toBeLessThan(
        whole.lines.length * DISPUTED_SHARE_MAX + DISPUTED_BY_CHANCE,
      );
      played = await this.play(
        {
          ...whole,
          lines: lines.flatMap((line, at) => (dropped.includes(at) ? substitutesFor(line.source) : [line])),
        },
        comparison,
      );
    }
    return played;
  }

  private async play(script: Script, { differences = [], protocol }: Comparison): Promise<Played> {
    const expected = await Promise.all(
      this.addresses.map((address) => playAtOnce(script, address, protocol)),
    );
    const disputed = script.lines.flatMap(({ source }, at) => {
      const [redis = '', valkey = ''] = expected.map((replies) => replies[at]);
      if (differences.some((each) => each.divertsData && each.line.test(source) && each.redis?.test(redis)))
        return [at];
      const answers = { title: script.title, line: source, redis, conclave: valkey };
      return redis === valkey || intendedDifference(answers, differences) !== null ? [] : [at];
    });
    return { script, expected, disputed };
  }
}

function isRead(line: string): boolean {
  return describedCommand(line.split(' ', 1)[0]!)?.kind === 'read';
}

/** A transaction that is left out must still end its WATCH. */
function substitutesFor(line: string): Script['lines'] {
  return line.startsWith('MULTI ') ? [parseLine('UNWATCH')] : [];
}
