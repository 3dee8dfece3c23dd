/** Rewrites the body of a test as a list of functions, one for each statement, so that the runtime can choose their order. */
import type { BlockStatement, Node, VariableDeclaration } from '@babel/types';
import type MagicString from 'magic-string';
import { RUNTIME_NAME, type Statement, type TestBody } from './protocol.js';
import { awaitsIn, pairsAmong } from './statement-pairs.js';
import { endOf, isCall, lineOf, methodOf, namesIn, ownNodes, startOf } from './syntax.js';

const TEXT_LENGTH_MAX = 200;
/** These do nothing at their place, and the other statements must be able to see them. */
const STAYS = /^(?:FunctionDeclaration|EmptyStatement|TS\w+)$/;
const IN_TURN = 'async (_, all) => { for (const statement of all) await statement(); }';

/** Leaves a body alone that has no pair. */
export function splitBody(code: MagicString, block: BlockStatement, file: string): void {
  const statements = block.body.filter(({ type }) => !STAYS.test(type));
  const pairs = pairsAmong(statements);
  if (pairs.length === 0) return;
  const opening = block.directives.map(endOf).at(-1) ?? startOf(block) + 1;
  const reason = obstacleIn(statements);
  if (reason !== null) {
    code.appendLeft(opening, `;globalThis.${RUNTIME_NAME}?.staysWhole(${JSON.stringify(reason)});`);
    return;
  }
  const body: TestBody = {
    file,
    line: lineOf(block),
    statements: statements.map((statement) => describe(statement, code.original)),
    pairs,
  };
  const variables = new Set(statements.flatMap((statement) => turnIntoAssignment(code, statement)));
  for (const statement of statements) {
    code.prependRight(
      startOf(statement),
      `;__statements.push(${awaitsIn(statement).length > 0 ? 'async ' : ''}() => {`,
    );
    code.appendLeft(endOf(statement), '});');
  }
  code.appendLeft(opening, `;let ${['__statements = []', ...variables].join(', ')};`);
  code.prependRight(
    endOf(block) - 1,
    `;await (globalThis.${RUNTIME_NAME}?.run ?? (${IN_TURN}))(${JSON.stringify(body)}, __statements);`,
  );
}

/** Completes the sentence "Its body has". */
function obstacleIn(statements: readonly Node[]): string | null {
  if (statements.flatMap(ownNodes).some(({ type }) => type === 'ReturnStatement')) return 'a return';
  if (statements.some((one) => one.type === 'VariableDeclaration' && one.kind.includes('using')))
    return 'a declaration with "using"';
  const isPlain = (one: Node): boolean =>
    one.type !== 'ClassDeclaration' || !(one.abstract || one.decorators?.length);
  return statements.every(isPlain) ? null : 'an abstract or decorated class';
}

function describe(statement: Node, source: string): Statement {
  const awaits = awaitsIn(statement);
  const calls = awaits.flatMap(ownNodes).filter(isCall);
  return {
    line: lineOf(statement),
    text: source
      .slice(startOf(statement), endOf(statement))
      .replaceAll(/\s+/g, ' ')
      .slice(0, TEXT_LENGTH_MAX),
    awaits: awaits.length > 0,
    methods: calls.flatMap((call) => methodOf(call) ?? []),
  };
}

/** Returns the variables that the statement has declared. The body must now declare them, since later statements use them. */
function turnIntoAssignment(code: MagicString, statement: Node): readonly string[] {
  if (statement.type === 'ClassDeclaration' && statement.id) {
    code.prependRight(startOf(statement), `${statement.id.name} = `);
    return [statement.id.name];
  }
  if (statement.type !== 'VariableDeclaration') return [];
  code.update(startOf(statement), startOf(statement) + statement.kind.length, 'void (0,');
  removeTypes(code, statement);
  code.appendLeft(Math.max(...statement.declarations.map(endOf)), ')');
  return statement.declarations.flatMap(({ id }) => namesIn(id));
}

/** Line breaks stay, so that the lines keep their numbers. */
function removeTypes(code: MagicString, { declarations }: VariableDeclaration): void {
  for (const { id } of declarations) {
    if (!('typeAnnotation' in id) || !id.typeAnnotation) continue;
    const start = id.type === 'Identifier' ? startOf(id) + id.name.length : startOf(id.typeAnnotation);
    const end = endOf(id.typeAnnotation);
    code.update(start, end, code.original.slice(start, end).replaceAll(/[^\n]/g, ' '));
  }
}
