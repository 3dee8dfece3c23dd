/** The state of a history search with Ctrl-R, from the newest line back. Draws nothing itself. */
export class ReverseSearch {
  query = '';
  /** Position of the matching line, with the newest at 0; null if no line matches. */
  private found: number | null = 0;

  /** `lines`: newest first; `original`: the line before the search. */
  constructor(
    private readonly lines: readonly string[],
    readonly original: string,
  ) {}

  /** Null if no line matches; empty while the query is empty. */
  get match(): string | null {
    if (this.query === '') return '';
    return this.found === null ? null : (this.lines[this.found] ?? null);
  }

  type(text: string): void {
    this.query += text;
    this.find(this.found ?? 0);
  }

  erase(): void {
    this.query = this.query.slice(0, -1);
    this.find(0);
  }

  /** Moves to the next older match, if there is one, and skips repetitions of the current line. */
  older(): void {
    const { match } = this;
    if (this.found === null || match === null || this.query === '') return;
    const next = this.lines.findIndex(
      (line, position) => position > (this.found ?? 0) && line !== match && line.includes(this.query),
    );
    if (next >= 0) this.found = next;
  }

  private find(from: number): void {
    const at = this.lines.findIndex((line, position) => position >= from && line.includes(this.query));
    this.found = at < 0 ? null : at;
  }
}
