/** The table of ballots for a printed story. It observes the cluster as the dashboard does, and draws with the same panel. */
import { poll } from '../../../../base/system/poll.js';
import { painter } from '../../../../base/text/paint.js';
import { printedLines } from '../../../../base/text/span.js';
import type { Backend } from '../../../../cluster/api/backend.js';
import type { Observing } from '../../../../cluster/api/observer.js';
import {
  type BallotTables,
  type Round,
  tablesAfter,
} from '../../../../contracts/trace/ballots/ballot-table.js';
import { ballotLines } from '../../../dashboard/view/panels/ballot-lines.js';
import { glyphsFor } from '../../../terminal/glyphs.js';
import { TEXT_COLUMNS } from '../stage.js';

/** What has not arrived by then is shown as unknown. */
const WAIT_MS = 3000;
const ROWS_MAX = 40;

export class PrintedBallots {
  private tables: BallotTables = [];
  private observing: Observing | null = null;
  /** The nodes that have reported anything. */
  private readonly heard = new Set<string>();

  constructor(private readonly backend: Backend) {}

  /** Resolves once the nodes report. Each begins with what it holds of the key that was used last. */
  async begin(signal: AbortSignal): Promise<void> {
    if (this.observing !== null) return;
    this.observing = await this.backend.observer.observe((observation) => {
      if (observation.type !== 'ballot') return;
      this.tables = tablesAfter(this.tables, observation.fact);
      if (observation.fact.type === 'held') this.heard.add(observation.fact.node);
    });
    await this.until(() => this.backend.nodes.every(({ id }) => this.heard.has(id)), signal);
  }

  /** The ballots since the last call, once `ballot` has all its answers. Null if none was seen. */
  async takeLines(key: string, ballot: string, signal: AbortSignal): Promise<readonly string[] | null> {
    const nodes = this.backend.nodes.map(({ id }) => id);
    const roundsNow = (): readonly Round[] => this.tables.find((table) => table.key === key)?.rounds ?? [];
    const isAnswered = ({ answers, request }: Round): boolean =>
      request !== null && nodes.every((node) => node in answers || node in request.obstacles);
    const isLast = (round: Round): boolean => round.ballot === ballot && round.phase === 'accept';
    await this.until(() => roundsNow().some(isLast) && roundsNow().every(isAnswered), signal);
    const table = { key, acceptors: {}, rounds: roundsNow(), sampledMs: null };
    this.tables = [];
    if (table.rounds.length === 0) return null;
    const lines = ballotLines([table], nodes, glyphsFor(process.env), {
      width: TEXT_COLUMNS,
      height: ROWS_MAX,
    });
    return printedLines(lines.slice(1), painter(false));
  }

  close(): void {
    this.observing?.close();
  }

  private async until(isDone: () => boolean, signal: AbortSignal): Promise<void> {
    await poll({ timeoutMs: WAIT_MS, signal }, ({ isOver }) => (isOver || isDone() ? true : undefined));
  }
}
