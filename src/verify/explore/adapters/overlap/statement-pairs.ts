/** Finds the statements of a test's body that could overlap, as far as the text tells. The explorer checks that they share a key. */
import type { Node } from '@babel/types';
import type { StatementPair } from './protocol.js';
import { chainOf, namesIn, ownNodes, variablesReadIn } from './syntax.js';

const ASSERTION =
  /^(?:expect|assert|should|ok|(?:not)?(?:deep)?(?:strict)?(?:equal|same)|match|doesNotMatch|throws|ifError)$/i;

export function awaitsIn(statement: Node): readonly Node[] {
  return ownNodes(statement).filter(
    (node) => node.type === 'AwaitExpression' || (node.type === 'ForOfStatement' && node.await),
  );
}

/** The variables that a statement declares or assigns to. */
function variablesSetBy(statement: Node): readonly string[] {
  return ownNodes(statement).flatMap((node) => {
    if (node.type === 'VariableDeclarator') return namesIn(node.id);
    return node.type === 'AssignmentExpression' ? namesIn(node.left) : [];
  });
}

export function pairsAmong(statements: readonly Node[]): readonly StatementPair[] {
  const awaiting = statements.flatMap((statement, at) => (awaitsIn(statement).length > 0 ? at : []));
  return awaiting.slice(1).flatMap((second, at) => pairOf(statements, awaiting[at] as number, second) ?? []);
}

function pairOf(statements: readonly Node[], first: number, second: number): StatementPair | null {
  const [one, other] = [statements[first], statements[second]] as [Node, Node];
  if (!isSingleCall(one) || !isSingleCall(other)) return null;
  const results = new Set(variablesSetBy(one));
  const usesResults = (statement: Node): boolean =>
    variablesReadIn(statement).some((name) => results.has(name));
  const addResults = (statement: Node): void => {
    for (const name of variablesSetBy(statement)) results.add(name);
  };
  const prepare: number[] = [];
  for (let at = first + 1; at < second; at += 1) {
    const statement = statements[at] as Node;
    if (isAssertion(statement)) continue;
    // Any other statement may change what the second call finds, as a mock or a fake clock does.
    if (statement.type !== 'VariableDeclaration') return null;
    if (usesResults(statement)) addResults(statement);
    else prepare.push(at);
  }
  if (usesResults(other)) return null;
  addResults(other);
  const ofResults: number[] = [];
  for (const [at, statement] of statements.entries()) {
    if (at <= second) continue;
    if (awaitsIn(statement).length > 0) for (const name of variablesSetBy(statement)) results.delete(name);
    else if (usesResults(statement)) {
      ofResults.push(at);
      addResults(statement);
    }
  }
  return { first, second, prepare, ofResults };
}

function isSingleCall(statement: Node): boolean {
  const isSimple = statement.type === 'ExpressionStatement' || statement.type === 'VariableDeclaration';
  return isSimple && awaitsIn(statement).length === 1;
}

/** Such as `expect(a).toBe(1)`, `t.assert.ok(a)` or `a.should.equal(1)`. */
function isAssertion(statement: Node): boolean {
  return (
    statement.type === 'ExpressionStatement' &&
    chainOf(statement.expression).some((name) => ASSERTION.test(name))
  );
}
