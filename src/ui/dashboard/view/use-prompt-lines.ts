/** The rows of the prompt: a panel with answers while it is open, and otherwise one line in the overview, in a tour, and while a command runs. */
import { useEffect, useSyncExternalStore } from 'react';
import type { Line } from '../../../base/text/span.js';
import type { Controller } from '../control/controller.js';
import { isEnterFree } from '../control/focus.js';
import type { ViewState } from '../control/view-state.js';
import type { Caption } from '../source.js';
import {
  CONSOLE_FRAME_ROWS,
  consoleHeight,
  pendingLine,
  promptLine,
  scrollbackLines,
} from './panels/console-lines.js';
import { useTheme } from './theme.js';

interface PromptRoom {
  readonly width: number;
  /** The rows that the prompt and the view share. */
  readonly room: number;
  /** The rows that the view needs. */
  readonly viewRows: number;
}

/** The typed line, one row of answer, and the prompt. */
const SHORT_ANSWER_ROWS = 3;
const NEVER = (): (() => void) => () => undefined;

export function usePromptLines(
  controller: Controller,
  caption: Caption,
  ui: ViewState,
  { room, viewRows, width }: PromptRoom,
): readonly Line[] {
  const { commands } = controller;
  const theme = useTheme();
  // The output of a command is not worth a frame while the panel is closed.
  useSyncExternalStore(commands?.subscribe ?? NEVER, () =>
    commands?.current().isOpen ? commands.current() : commands?.isEmpty,
  );
  const suggested = useSyncExternalStore(caption.subscribe, () => caption.suggestion?.() ?? null);
  const isOpen = commands?.current().isOpen === true;
  const height = isOpen
    ? consoleHeight(commands.current(), commands.scrollback.measure(width), room, viewRows)
    : 1;
  useEffect(() => {
    if (commands === null) return;
    commands.columns = width;
    commands.rows = Math.max(1, height - CONSOLE_FRAME_ROWS);
  }, [commands, width, height]);
  const suggestion = isEnterFree(controller) ? suggested : null;
  const isShown =
    isOpen ||
    suggestion !== null ||
    ((ui.view === 'overview' || commands?.current().isRunning === true) &&
      (ui.overlay ?? ui.group ?? ui.clusterList) === null);
  if (commands === null || room === 0 || !isShown) return [];
  if (ui.pending !== null) return [pendingLine(ui.pending, width)];
  const { scrollback } = commands;
  const hidesView =
    height > SHORT_ANSWER_ROWS && room - height < viewRows && scrollback.page(width, height - 1).below === 0;
  const offer = commands.isEmpty ? { example: commands.example, hidesView, suggestion } : null;
  return [
    ...scrollbackLines(scrollback, theme, width, height - 1),
    promptLine(commands.current(), offer, theme, width),
  ];
}
