/** What outlasts the nodes of one try: the folder with its recordings, the clock, and the guard of the processes. */
import { join } from 'node:path';
import { BoundedFile } from './bounded-file.js';
import { Clock } from './clock.js';
import { type Equipment, LabRun, type Programs, type RunOptions } from './lab-run.js';
import { type LabSetup, RECORDING_BYTES_MAX } from './plan.js';
import { Processes } from './processes.js';
import { Timeline } from './timeline.js';

export const EVENTS_FILE = 'events.ndjson';
/** A run has over a hundred starts, and one slow start on a busy machine must not fail it. */
const LATER_INIT_FACTOR = 3;

export class Workbench implements Equipment {
  readonly nodes: readonly string[];
  readonly clock = new Clock();
  readonly recording: BoundedFile;
  readonly timeline: Timeline;
  readonly processes: Programs;
  lastMessageId = 0;
  private run: LabRun | null = null;

  /** `folder` must be empty, and an absolute path. Always call `close`. */
  constructor(
    private readonly setup: LabSetup,
    readonly folder: string,
    open = (...given: ConstructorParameters<typeof Processes>): Programs => new Processes(...given),
  ) {
    this.nodes = Array.from({ length: setup.nodes }, (_, at) => `n${at}`);
    this.recording = new BoundedFile(join(folder, EVENTS_FILE), RECORDING_BYTES_MAX);
    this.timeline = new Timeline(folder);
    this.processes = open(setup.command, this.nodes, folder, {
      nowMs: () => this.clock.nowMs,
      onLine: (node, line) => this.run?.onLine(node, line),
      onLogLine: (node, line) => this.timeline.addLogLine(this.clock.nowMs, node, line),
      onLongLine: (node) => this.run?.stopFor({ kind: 'long-line', node, evidence: [] }),
      onExit: (node, code, signal) => this.run?.onExit(node, code, signal),
    });
  }

  /** Ends the nodes that were used last, and empties their folders. The new ones are not started yet. */
  async freshRun(options: RunOptions = {}): Promise<LabRun> {
    const { test } = options;
    const initMs = this.setup.initMs * (test === undefined || test === 'init' ? 1 : LATER_INIT_FACTOR);
    if (this.run !== null) {
      this.run.close();
      await this.processes.reset();
    }
    this.run = new LabRun({ ...this.setup, initMs }, this, options);
    this.run.record({ type: 'began', nodes: this.nodes, fields: this.setup.fields, ...(test && { test }) });
    return this.run;
  }

  /** Ends all processes. */
  async close(): Promise<void> {
    this.run?.close();
    this.clock.close();
    await Promise.all([this.processes.close().finally(() => this.timeline.close()), this.recording.close()]);
  }
}
