/** Runs a script in a session of the test process. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BatchLine, type BatchOptions, runBatch } from '../../../src/ui/repl/batch.js';
import { Capture } from '../../../src/ui/repl/session/capture.js';
import { temporaryFolder } from '../../temporary-folder.js';
import type { TestSession } from './open-test-session.js';

export interface BatchOutcome {
  readonly exitCode: number;
  readonly output: string;
  readonly messages: string;
}

export interface ScriptOptions extends Partial<Omit<BatchOptions, 'sink'>> {
  /** Gets the answers and the messages in their order. */
  readonly onText?: (text: string) => void;
}

export async function run(
  { session }: TestSession,
  lines: AsyncIterable<BatchLine>,
  { keepsGoing = false, signal = new AbortController().signal, onText, ...options }: ScriptOptions = {},
): Promise<BatchOutcome> {
  const [answers, messages] = [new Capture(), new Capture()];
  const into = (capture: Capture) => (chunk: string | Uint8Array) => {
    capture.write(chunk);
    onText?.(Buffer.from(chunk).toString());
  };
  const sink = { write: into(answers), writeMessage: into(messages) };
  const exitCode = await runBatch(session, lines, { ...options, sink, keepsGoing, signal });
  return { exitCode, output: answers.text, messages: messages.text };
}

export function fileOf(text: string | Uint8Array): string {
  const file = join(temporaryFolder(), 'lines');
  writeFileSync(file, text);
  return file;
}
