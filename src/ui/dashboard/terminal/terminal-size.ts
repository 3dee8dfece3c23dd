/** The size of a terminal. One that reports none counts as 80x24. */
export interface TerminalSize {
  readonly columns: number;
  readonly rows: number;
}

export function sizeOf({ columns, rows }: NodeJS.WriteStream): TerminalSize {
  return { columns: columns || 80, rows: rows || 24 };
}
