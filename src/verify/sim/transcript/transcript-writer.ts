/** Writes the transcript of a run line by line, in one of several formats. */
import { seconds } from '../../../base/text/figures.js';
import { painter } from '../../../base/text/paint.js';
import { tonePaint } from '../../../base/text/tones.js';
import type { Step } from '../driver/steps.js';
import type { Plan } from '../plan.js';
import { Lanes } from './lanes.js';
import { RowBuilder, type TimedRow } from './row-builder.js';
import { stepToJson } from './step-json.js';
import { stepSentence } from './step-sentence.js';

/** The names of the nodes are repeated after this many lines. */
const HEADER_EVERY_LINES = 50;

/** The format and extent of a transcript. */
export interface TranscriptOptions {
  /**
   * `lanes`: text with one lane per node; `json`: one object per step; `sentences`: one sentence per step.
   */
  readonly format: 'lanes' | 'json' | 'sentences';
  /** Include steps that are not news. */
  readonly isVerbose: boolean;
  readonly fromMs: number;
  readonly toMs: number;
  readonly width: number;
  readonly isUnicode: boolean;
  readonly isColoured: boolean;
}

/** A line without its line break. */
export interface TimedLine {
  readonly timeMs: number;
  readonly text: string;
}

export interface TranscriptWriter {
  /** Must be called for every step, in order. Returns no lines for steps that are not shown. */
  write(step: Step): readonly TimedLine[];
  /** Returns lines that were held back. */
  end(): readonly TimedLine[];
}

export function transcriptWriterFor(plan: Plan, options: TranscriptOptions): TranscriptWriter {
  if (options.format === 'lanes') return new LaneWriter(plan, options);
  const textOf =
    options.format === 'json'
      ? (step: Step): string | null => JSON.stringify(stepToJson(step))
      : (step: Step): string | null => timedSentence(step, plan);
  return {
    write: (step) => {
      const text = isWanted(step.timeMs, options) ? textOf(step) : null;
      return text === null ? [] : [{ timeMs: step.timeMs, text }];
    },
    end: () => [],
  };
}

function timedSentence(step: Step, plan: Plan): string | null {
  const sentence = stepSentence(step, plan.nodes);
  return sentence === null ? null : `${seconds(step.timeMs, 3).padStart(10)}  ${sentence}`;
}

function isWanted(timeMs: number, { fromMs, toMs }: TranscriptOptions): boolean {
  return timeMs >= fromMs && timeMs <= toMs;
}

/**
 * The messages of a node's core are sent before its events are reported. This writer holds back dropped
 * messages, so that the events of that moment come first.
 */
class LaneWriter implements TranscriptWriter {
  private readonly lanes: Lanes;
  private readonly rows: RowBuilder;
  private held: TimedRow[] = [];
  private count = 0;

  constructor(
    plan: Plan,
    private readonly options: TranscriptOptions,
  ) {
    const paint = tonePaint(painter(options.isColoured));
    this.rows = new RowBuilder(plan.nodes, options.isVerbose, plan.engine);
    this.lanes = new Lanes(this.rows, { ...options, paint });
  }

  write(step: Step): readonly TimedLine[] {
    const isLater = this.held[0] !== undefined && step.timeMs > this.held[0].timeMs;
    const before = isLater ? this.end() : [];
    const row = this.rows.build(step);
    if (row === null) return before;
    if (step.type !== 'dropped') return [...before, ...this.draw(row)];
    this.held.push(row);
    return before;
  }

  end(): readonly TimedLine[] {
    const { held } = this;
    this.held = [];
    return held.flatMap((row) => this.draw(row));
  }

  private draw(row: TimedRow): readonly TimedLine[] {
    const { timeMs } = row;
    if (!isWanted(timeMs, this.options)) return [];
    const header = this.count % HEADER_EVERY_LINES === 0 ? [this.lanes.header()] : [];
    this.count += 1;
    return [...header, ...this.lanes.draw(row)].map((text) => ({ timeMs, text }));
  }
}
