/** Gathers the lines of a file that cannot be loaded, and lists the first of them. */

import { UserError } from '../../../base/errors/user-error.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { formatCount, formatNumber } from '../../../base/text/count.js';
import { toReadable, visible } from '../../../base/text/printable.js';

export const LISTED_MAX = 20;
export const EXCERPT_BYTES = 72;
/** The advice for a file in which no line is valid. */
export const WHAT_LOADS = `conclave loads its own backups, RESP, and Redis commands with one on each line:
  HSET user:1 name "Ada Lovelace" born 1815
Convert other formats, such as JSON or CSV, to such lines.`;

/** Why a line cannot be loaded. It is thrown, but is no `Error`, because a stack for each of a million lines would take long. */
export class Flaw {
  constructor(
    /** A clause without a full stop. */
    readonly problem: string,
    readonly hint: string,
    readonly traits: {
      /** The code with which the cluster would refuse a command that is valid elsewhere. */
      readonly refusal?: string;
      /** Skipping the line would spoil what the others load. */
      readonly isFatal?: boolean;
    } = {},
  ) {}

  asFatal(): Flaw {
    return new Flaw(this.problem, this.hint, { ...this.traits, isFatal: true });
  }
}

interface BadLine {
  readonly line: number;
  readonly flaw: Flaw;
  readonly excerpt: string;
}

/** The beginning of a line, and its part from `troubleAt` on if that is further behind. */
export function excerptOf(text: BinaryString, troubleAt = 0): string {
  const half = EXCERPT_BYTES / 2;
  const part = (start: number, length: number): string => {
    const bytes = text.slice(start, start + length);
    // A character must not be cut in two.
    return start + length < text.length
      ? `${shown(bytes.replace(/[\xc0-\xff][\x80-\xbf]*$/, ''))}…`
      : shown(bytes);
  };
  return troubleAt <= half || text.length <= EXCERPT_BYTES
    ? part(0, EXCERPT_BYTES)
    : `${part(0, half)} ${part(troubleAt, half)}`;
}

function shown(bytes: BinaryString): string {
  return visible(toReadable(bytes));
}

export class BadLines {
  count = 0;
  /** The first line that must not be skipped. */
  private fatal: BadLine | null = null;
  private readonly listed: BadLine[] = [];

  constructor(private readonly name: string) {}

  get isFull(): boolean {
    return this.listed.length >= LISTED_MAX;
  }

  get canBeSkipped(): boolean {
    return this.fatal === null;
  }

  add(line: number, flaw: Flaw, excerpt: () => string): void {
    this.count += 1;
    if (!this.isFull) this.listed.push({ line, flaw, excerpt: excerpt() });
    if (flaw.traits.isFatal) this.fatal ??= { line, flaw, excerpt: excerpt() };
  }

  /** `isWhole`: the file was read to its end. `advice` follows the hints. */
  error(isWhole: boolean, advice: readonly string[]): UserError {
    const { count, name } = this;
    const lines = this.inOrder();
    const [first] = lines as [BadLine];
    const amount = isWhole ? formatNumber(count) : `At least ${formatNumber(count)}`;
    const message =
      count === 1
        ? `Line ${first.line} of ${name}: ${first.flaw.problem}.${indented(first.excerpt)}`
        : `${amount} lines of ${name} cannot be loaded.${this.list()}`;
    const hints = lines
      .filter(({ flaw }, at) => lines.findIndex((other) => other.flaw.hint === flaw.hint) === at)
      .map(({ flaw, line }) => (count === 1 ? flaw.hint : `For line ${line}: ${flaw.hint}`));
    const hint = [...hints, ...advice].join('\n');
    const refusal = lines.every(({ flaw }) => flaw.traits.refusal) ? first.flaw.traits.refusal : undefined;
    return refusal === undefined
      ? new UserError('BAD_DATA', message, hint, 'usage')
      : new UserError(refusal, message, hint);
  }

  /** `commands` includes the rest of the transactions that have a bad line. */
  warning(commands: number): string {
    const others = commands > this.count ? ', with the whole transactions that contain any' : '';
    return `Skipping ${formatCount(this.count, 'invalid line')} of ${this.name}${others}.${this.list()}`;
  }

  private inOrder(): readonly BadLine[] {
    const { fatal, listed } = this;
    const isListed = fatal === null || listed.some(({ line }) => line === fatal.line);
    return (isListed ? listed : [...listed, fatal]).toSorted((one, other) => one.line - other.line);
  }

  private list(): string {
    const lines = this.inOrder();
    const items = lines.map(
      ({ excerpt, flaw, line }) => `\nLine ${line}: ${flaw.problem}.${indented(excerpt)}`,
    );
    return items.join('') + (this.count > lines.length ? `\nOnly the first ${LISTED_MAX} are listed.` : '');
  }
}

function indented(excerpt: string): string {
  return excerpt === '' ? '' : `\n  ${excerpt}`;
}
