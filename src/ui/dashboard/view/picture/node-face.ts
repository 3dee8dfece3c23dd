/** The words and signs inside a node. */

import { cut, plainText, type Span } from '../../../../base/text/span.js';
import { textWidth } from '../../../../base/text/text-width.js';
import { type Acceptor, acceptorWords } from '../../../../contracts/trace/ballots/acceptor.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { PictureNode, Votes } from '../../model/picture.js';
import { UNKNOWN } from '../panels/figure-text.js';
import { timerBar } from '../panels/node-lines.js';
import { choiceMark } from '../panels/partition-lines.js';
import { ROLE_COLOURS } from '../theme.js';
import type { Look, Scene } from './looks.js';

/** One fact about a node, from the longest wording to the shortest. */
export interface Fact extends Look {
  readonly texts: readonly string[];
}

export type Face = { readonly name: Fact } & Partial<
  Record<'problem' | 'role' | 'term' | 'votes' | 'timer' | 'promised' | 'accepted', Fact>
>;

/** The last wording of any fact. */
export const SHORTEST = Number.POSITIVE_INFINITY;
const TIMER_COLUMNS = 5;
const VALUE_COLUMNS = 8;

export function faceOf(node: PictureNode, { glyphs, selection }: Scene): Face {
  const { ballot, id, isAlive, register, term, timer, votes } = node;
  const problem = problemFact(node, glyphs);
  return {
    name: { texts: [`${choiceMark(id, selection)}${id}`], bold: true, inverse: id === selection.selected },
    ...(problem !== null && { problem }),
    ...(isAlive && { role: roleFact(node, glyphs) }),
    ...(term !== null && { term: { texts: [`term ${term}`, `t${term}`] } }),
    ...(ballot !== null && !register && { term: { texts: [`ballot ${ballot}`] } }),
    ...(votes !== null && { votes: votesFact(votes, glyphs) }),
    ...(timer !== null && { timer: timerFact(timer, glyphs) }),
    ...(register && registerFacts(register, glyphs)),
  };
}

/** The longest wording with which all of these facts fit, so that they can be compared. */
export function wordingFor(facts: readonly (Fact | undefined)[], width: number): number {
  const needed = facts.map((fact) => {
    const fitting = fact?.texts.findIndex((text) => textWidth(text) <= width) ?? 0;
    return fitting < 0 ? SHORTEST : fitting;
  });
  return Math.max(...needed);
}

export function textOf({ texts }: Fact, wording: number): string {
  return texts[Math.min(wording, texts.length - 1)] ?? '';
}

export function spanOf(fact: Fact, wording: number, width: number, { ellipsis }: Glyphs): Span {
  const { texts: _, ...look } = fact;
  return { ...look, text: cut(textOf(fact, wording), width, ellipsis) };
}

export function outlineLook({ role }: PictureNode): Look {
  if (role === 'leader') return { colour: ROLE_COLOURS.leader };
  return role === 'candidate' || role === 'proposer' ? { colour: ROLE_COLOURS.candidate } : {};
}

function roleFact(node: PictureNode, glyphs: Glyphs): Fact {
  const { role } = node;
  if (role === null) return { texts: [UNKNOWN], dim: true };
  const { colour } = outlineLook(node);
  const longer = role === 'leader' ? [`${glyphs.leader} ${role}`] : [];
  const shorter = role === 'pre-candidate' ? ['pre-cand.'] : [];
  return { texts: [...longer, role, ...shorter], colour, bold: colour !== undefined };
}

function problemFact({ faults, problem }: PictureNode, glyphs: Glyphs): Fact | null {
  const signed = (sign: string, word: string, look: Look): Fact => ({
    texts: [`${sign} ${word}`, word],
    ...look,
  });
  const warning: Look = { colour: 'yellow', bold: true };
  if (problem === 'crashed') return signed(glyphs.crashed, problem, { colour: 'red', bold: true });
  if (problem === 'stopped') return signed(glyphs.stopped, problem, { dim: true });
  if (problem === 'paused') return signed(glyphs.paused, problem, warning);
  if (problem === 'isolated') return signed(glyphs.cut, problem, warning);
  if (faults.length > 0) return { texts: [`${glyphs.faulty} ${faults.join()}`], ...warning };
  return problem === null ? null : { texts: [problem], dim: true };
}

/** A sign for each vote: yes, no, or still to come. */
function votesFact({ all, granted, refused }: Votes, glyphs: Glyphs): Fact {
  const open = Math.max(0, all - granted - refused);
  const signs = glyphs.running.repeat(granted) + glyphs.crashed.repeat(refused) + glyphs.absent.repeat(open);
  return {
    texts: [`votes ${signs}`, signs],
    bold: true,
    colour: ROLE_COLOURS.candidate,
  };
}

function timerFact(left: number, glyphs: Glyphs): Fact {
  const { text, ...look } = timerBar(left, glyphs, TIMER_COLUMNS);
  return { texts: [`timer ${text}`, text], ...look };
}

/** The shortest wording of a register that has a label. Boxes use the next, since their columns have titles. */
export const LABELLED = 2;

function registerFacts(register: Acceptor, { ellipsis }: Glyphs): Pick<Face, 'accepted' | 'promised'> {
  const shorten = (value: string): string => cut(plainText(value), VALUE_COLUMNS, ellipsis);
  const { accepted, pair, promised } = acceptorWords(register, shorten);
  const [ballot, held] = [register.promised ?? '-', pair ?? '-'];
  return {
    promised: {
      texts: [`promised ${promised}`, `promised ${ballot}`, `prom. ${ballot}`, promised],
      colour: 'magenta',
    },
    accepted: {
      texts: [`accepted ${accepted}`, `accepted ${held}`, `acc. ${held}`, pair ?? accepted],
      colour: 'cyan',
    },
  };
}
