/** Reads the text of a scenario. */

import { withSource } from '../../../../base/errors/wrong-value.js';
import { splitArguments } from '../../../../base/resp/split-arguments.js';
import { toBinary, toText } from '../../../../base/text/binary-text.js';
import type { OwnEngineName } from '../../../../contracts/report/engines.js';
import { plantedBugs } from '../../bugs/bugs.js';
import { checkElections, checkLog, LOG_USAGE, readLogs } from './initial-logs.js';
import { type Draft, QUESTION_WORDS, readQuestionLine, unfinished } from './question.js';
import { emptyScenario, isAction, NODES_MAX, type Scenario, type Statement } from './scenario.js';
import { VERBS } from './verbs.js';
import { badLine, choose, Words } from './words.js';

const STATEMENTS_MAX = 2000;
const LINE_LENGTH_MAX = 4096;
const HEADINGS = ['title', 'source', 'exposes', 'engine', 'nodes', 'log', 'leases'];
const ALIASES: Readonly<Record<string, string>> = { crash: 'kill', set: 'put' };

/** `name` is that of the file. Throws a usage error with the number of the first wrong line. */
export function parseScenario(text: string, name: string): Scenario {
  // An export that has failed must not pass as a test.
  if (text.trim() === '')
    throw badLine(`${name} is empty.`, 'Write one step on each line, such as: timeout n1');
  let scenario = emptyScenario('raft');
  const statements: Statement[] = [];
  let draft: Draft | null = null;
  for (const [at, raw] of text.split(/\r\n|\r|\n/).entries()) {
    // Text that was copied from a page may have spaces that do not break.
    const line = raw.replaceAll('\u00a0', ' ').trim();
    if (line === '' || line.startsWith('#')) continue;
    try {
      const [verb, rest] = splitVerb(line);
      checkRoomAfter(statements);
      if (QUESTION_WORDS.includes(verb)) {
        const read = readQuestionLine(draft, verb, rest, at + 1);
        draft = 'type' in read ? null : read;
        if ('type' in read) statements.push(read);
      } else if (draft !== null) throw unfinished(draft);
      else if (!HEADINGS.includes(verb)) statements.push(parseStatement(line, at + 1, scenario.engine));
      else if (statements.every(({ type }) => type === 'explain' || type === 'ask'))
        scenario = { ...scenario, ...parseHeading(verb, rest, at + 1, scenario) };
      else throw badLine(`"${verb}" comes after a step.`, 'Move it to the top of the file.');
    } catch (error) {
      throw withSource(`${name}, line ${at + 1}`, error);
    }
  }
  if (draft !== null) throw withSource(`${name}, line ${draft.line}`, unfinished(draft));
  checkQuestions(statements, name);
  checkLogs(scenario, name);
  if (scenario.hasLeases && scenario.engine !== 'raft')
    throw badLine(`${name} has "leases on", which needs the engine raft.`, 'Remove that line.');
  return { ...scenario, statements };
}

/** Each question needs a step of its own to ask about. */
function checkQuestions(statements: readonly Statement[], name: string): void {
  const order = statements.filter((statement) => statement.type === 'ask' || isAction(statement));
  const lone = order.find(({ type }, at) => type === 'ask' && (order[at + 1]?.type ?? 'ask') === 'ask');
  if (lone === undefined) return;
  throw withSource(
    `${name}, line ${lone.line}`,
    badLine('This question has no step of its own.', 'Put each question before the step that it asks about.'),
  );
}

/** Headings come in any order, so the logs can be judged only when all are read. */
function checkLogs(scenario: Scenario, name: string): void {
  for (const check of [checkLog, checkElections]) {
    for (const heading of scenario.logs) {
      try {
        check(heading, scenario);
      } catch (error) {
        throw withSource(`${name}, line ${heading.line}`, error);
      }
    }
  }
}

/** Throws a usage error if no further line is allowed. */
export function checkRoomAfter(statements: readonly Statement[]): void {
  if (statements.length >= STATEMENTS_MAX)
    throw badLine(`A scenario may have at most ${STATEMENTS_MAX} lines.`, 'Split it into several files.');
}

/** One line that is no heading, and no part of a question. Throws a usage error. */
export function parseStatement(text: string, line: number, engine: OwnEngineName): Statement {
  // The REPL has these words before its commands for nodes and faults.
  const [word, rest] = splitVerb(text.replace(/^(node|fault)\s+/i, ''));
  if (HEADINGS.includes(word))
    throw badLine(`"${word}" is a heading, not a step.`, 'Write it at the top of a file.');
  if (QUESTION_WORDS.includes(word))
    throw badLine(`"${word}" is part of a question, not a step.`, 'Write questions in a file.');
  const verbs = Object.keys(VERBS).filter((name) => (VERBS[name]?.only ?? engine) === engine);
  if (Object.hasOwn(VERBS, word) && !verbs.includes(word))
    throw badLine(
      `"${word}" needs the engine ${VERBS[word]?.only}.`,
      `Choices under ${engine}: ${verbs.join(', ')}.`,
    );
  const name = Object.hasOwn(ALIASES, word) ? ALIASES[word] : word;
  const verb = VERBS[choose(toBinary(name ?? word), 'a step', [...verbs, 'explain', ...QUESTION_WORDS])];
  if (verb === undefined) return { line, text, type: 'explain', ...parseExplanation(rest) };
  const { comment, words } = wordsOf(rest, verb.usage);
  const statement = verb.read(words, engine);
  words.end();
  return { ...statement, line, text: text.slice(0, text.length - comment.length).trim() };
}

function splitVerb(line: string): readonly [verb: string, rest: string] {
  if (line.length > LINE_LENGTH_MAX)
    throw badLine(
      `A line may have at most ${LINE_LENGTH_MAX} characters.`,
      'Check that this file is a scenario.',
    );
  const [verb = ''] = line.split(/\s/, 1);
  return [verb.toLowerCase(), line.slice(verb.length).trim()];
}

function wordsOf(text: string, usage: string): { readonly words: Words; readonly comment: string } {
  const bytes = toBinary(text);
  let comment = '';
  const words = splitArguments(bytes, (at) => {
    if (bytes[at] === '#') comment = toText(bytes.slice(at)) ?? '';
    return comment !== '';
  });
  if (words === null) throw badLine('A quote is not closed.', `Write: ${usage}`);
  return { words: new Words(words, usage), comment };
}

function parseHeading(verb: string, rest: string, line: number, { logs }: Scenario): Partial<Scenario> {
  if (verb === 'log') {
    const all = [...logs];
    for (const heading of readLogs(wordsOf(rest, LOG_USAGE).words, line)) {
      if (all.some(({ node }) => node === heading.node))
        throw badLine(`${heading.node} already has a log.`, 'Give each node one log.');
      all.push(heading);
    }
    return { logs: all };
  }
  if (verb === 'title' || verb === 'source') return { [verb]: rest === '' ? null : rest };
  const usage =
    { exposes: 'exposes BUG...', engine: 'engine raft|paxos', leases: 'leases on|off' }[verb] ??
    'nodes COUNT';
  const { words } = wordsOf(rest, usage);
  if (verb === 'exposes') return { exposes: words.rest('a planted bug').map(bugNamed) };
  const heading =
    verb === 'engine'
      ? { engine: words.choice('an engine', ['raft', 'paxos'] as const) }
      : verb === 'leases'
        ? { hasLeases: words.choice('a setting', ['on', 'off']) === 'on' }
        : { nodeCount: words.number(words.next('a number'), 1, NODES_MAX) };
  words.end();
  return heading;
}

/** Prose keeps its quotes and its `#`. */
function parseExplanation(rest: string): { readonly prose: string; readonly bug: string | null } {
  const [flag = '', bug] = /^--bug[\s=]+(\S+)\s*/.exec(rest) ?? [];
  const prose = rest.slice(flag.length);
  if (prose === '') throw badLine('This line needs a text.', 'Write: explain [--bug NAME] TEXT');
  return { prose, bug: bug === undefined ? null : bugNamed(toBinary(bug)) };
}

function bugNamed(word: string): string {
  return choose(word, 'a planted bug', [...plantedBugs.keys()]);
}
