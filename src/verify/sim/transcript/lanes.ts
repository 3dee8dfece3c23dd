/** The sequence diagram of a run. Each lane shows its node's role and term, such as `L3` for the leader of term 3. */
import { seconds } from '../../../base/text/figures.js';
import { type DiagramStyle, SequenceDiagram, type TonedText } from '../../../base/text/sequence-diagram.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { NodeState, RowBuilder, TimedRow } from './row-builder.js';

const TIME_WIDTH = 8;
const MARGIN_WIDTH = 22;
/** A pre-candidate only asks whether it could win, so its letter is that of a question. */
export const ROLE_LETTERS = {
  follower: 'F',
  'pre-candidate': 'Q',
  candidate: 'C',
  leader: 'L',
  learner: 'N',
} as const;
/** For engines without roles. */
const LEADERLESS = 'P';

export class Lanes {
  private readonly diagram: SequenceDiagram;

  constructor(rows: RowBuilder, style: DiagramStyle) {
    const stateOf = (node: NodeId): TonedText => stateText(rows.stateOf(node), style.isUnicode);
    const layout = { lanes: rows.nodes, indent: TIME_WIDTH + 1, margin: MARGIN_WIDTH, stateOf };
    this.diagram = new SequenceDiagram(layout, style);
  }

  header(): string {
    return this.diagram.header('seconds');
  }

  draw(row: TimedRow): readonly string[] {
    return this.diagram.draw(seconds(row.timeMs, 3, '').padStart(TIME_WIDTH), row);
  }
}

function stateText({ process, role, term }: NodeState, isUnicode: boolean): TonedText {
  if (process === 'down') return { text: isUnicode ? '·' : '.', tone: 'quiet' };
  const text = role === null ? LEADERLESS : `${ROLE_LETTERS[role]}${term}`;
  if (process === 'paused') return { text: `${text}${isUnicode ? '‖' : '='}`, tone: 'quiet' };
  return { text, tone: role === 'leader' ? 'leader' : 'quiet' };
}
