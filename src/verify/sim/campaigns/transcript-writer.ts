/** Writes the transcript of a run line by line, in one of several formats. */
import { painter } from '../../../base/text/paint.js';
import { tonePaint } from '../../../base/text/tones.js';
import type { Plan } from '../plan.js';
import type { Step } from '../steps.js';
import { secondsText } from '../transcript/fault-text.js';
import { ASCII_GLYPHS, Lanes, UNICODE_GLYPHS } from '../transcript/lanes.js';
import type { Scene } from '../transcript/scene.js';
import { SceneBuilder } from '../transcript/row-builder.js';
import { stepSentence } from '../transcript/step-sentence.js';
import { stepToJson } from './step-json.js';
import type { TimedLine, TranscriptOptions } from './worker-protocol.js';

/** The names of the nodes are repeated after this many lines. */
const HEADER_EVERY_LINES = 50;
export interface TranscriptWriter {
  /** Must be called for every step, in order. Returns no lines for steps that are not shown. */
  write(step: Step): readonly TimedLine[];
  /** Returns lines that were held back. */
  end(): readonly TimedLine[];
}

export function transcriptWriterFor(plan: Plan, manner: TranscriptOptions): TranscriptWriter {
  if (manner.format === 'lanes') return new LaneWriter(plan, manner);
  const textOf =
    manner.format === 'json'
      ? (step: Step): string | null => JSON.stringify(stepToJson(step))
      : (step: Step): string | null => timedSentence(step, plan);
  return {
    write: (step) => {
      const text = isWanted(step.timeMs, manner) ? textOf(step) : null;
      return text === null ? [] : [{ timeMs: step.timeMs, text }];
    },
    end: () => [],
  };
}

function timedSentence(step: Step, plan: Plan): string | null {
  const sentence = stepSentence(step, plan.nodes);
  return sentence === null ? null : `${secondsText(step.timeMs).padStart(10)}  ${sentence}`;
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
  private readonly scenes: SceneBuilder;
  private held: Scene[] = [];
  private count = 0;

  constructor(
    plan: Plan,
    private readonly manner: TranscriptOptions,
  ) {
    const glyphs = manner.isUnicode ? UNICODE_GLYPHS : ASCII_GLYPHS;
    const paint = tonePaint(painter(manner.isColoured));
    this.lanes = new Lanes(plan.nodes, { width: manner.width, glyphs, paint });
    this.scenes = new SceneBuilder(plan.nodes, manner.isVerbose, plan.engine);
  }

  write(step: Step): readonly TimedLine[] {
    const isLater = this.held[0] !== undefined && step.timeMs > this.held[0].timeMs;
    const before = isLater ? this.end() : [];
    const scene = this.scenes.build(step);
    if (scene === null) return before;
    if (step.type !== 'dropped') return [...before, ...this.draw(scene)];
    this.held.push(scene);
    return before;
  }

  end(): readonly TimedLine[] {
    const { held } = this;
    this.held = [];
    return held.flatMap((scene) => this.draw(scene));
  }

  private draw(scene: Scene): readonly TimedLine[] {
    const { timeMs } = scene;
    if (!isWanted(timeMs, this.manner)) return [];
    const header = this.count % HEADER_EVERY_LINES === 0 ? [this.lanes.header()] : [];
    this.count += 1;
    return [...header, ...this.lanes.draw(scene, this.scenes.marks)].map((text) => ({ timeMs, text }));
  }
}
