/**
 * The dashboard without a terminal: prints a line for every event and every change of the cluster's state.
 */
import { formatJson } from '../../../base/text/printable.js';
import { plainText } from '../../../base/text/span.js';
import type { DashboardSource } from '../source.js';
import { DashboardStore } from '../store.js';
import { PlainLines } from './plain-lines.js';

const WRITE_MS = 50;

/** Whether the dashboard can draw and read keys. For a screen reader, plain lines work better. */
export function isTerminal({
  stdin,
  stdout,
  env,
}: Pick<NodeJS.Process, 'stdin' | 'stdout' | 'env'>): boolean {
  const canDraw = env.TERM !== 'dumb' && env.INK_SCREEN_READER !== 'true';
  return stdin.isTTY === true && stdout.isTTY === true && canDraw;
}

export interface PrintOptions {
  /** One JSON value per line instead of text. */
  readonly asJson: boolean;
  readonly write: (text: string) => void;
  readonly signal: AbortSignal;
}

/** Prints until `signal` is aborted. */
export async function printDashboard(
  source: DashboardSource,
  { asJson, write: writeText, signal }: PrintOptions,
): Promise<void> {
  const store = new DashboardStore(source);
  const lines = new PlainLines();
  const write = (untilMs: number): void => {
    for (const { timeMs, value, text } of lines.take(untilMs)) {
      const line = asJson ? formatJson(value) : `${new Date(timeMs).toISOString()}  ${plainText(text)}`;
      writeText(`${line}\n`);
    }
  };
  store.subscribe(() => lines.add(store.current()));
  const timer = setInterval(() => write(lines.settledMs(source.nowMs())), WRITE_MS);
  const stop = store.start();
  await new Promise<void>((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener('abort', () => resolve(), { once: true });
  });
  clearInterval(timer);
  stop();
  write(Number.POSITIVE_INFINITY);
}
