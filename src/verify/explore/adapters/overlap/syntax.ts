/** Questions about Babel's syntax trees. */
import type { CallExpression, Function as FunctionNode, Node, OptionalCallExpression } from '@babel/types';

export type Call = CallExpression | OptionalCallExpression;

const FUNCTION_TYPE =
  /^(?:Function(?:Declaration|Expression)|ArrowFunctionExpression|(?:Object|Class|ClassPrivate)Method)$/;
const WRAPPER_TYPE = /^(?:ParenthesizedExpression|TS(?:As|Satisfies|NonNull)Expression)$/;

export const startOf = ({ start }: Node): number => start ?? 0;
export const endOf = ({ end }: Node): number => end ?? 0;
export const lineOf = ({ loc }: Node): number => loc?.start.line ?? 1;

export function isFunction(node: Node): node is FunctionNode {
  return FUNCTION_TYPE.test(node.type);
}

export function isCall(node: Node): node is Call {
  return node.type === 'CallExpression' || node.type === 'OptionalCallExpression';
}

export function childrenOf(node: Node): readonly Node[] {
  return Object.values(node)
    .flat()
    .filter((value): value is Node => typeof Object(value).type === 'string');
}

/** The node and all below it, except what is inside functions. */
export function ownNodes(node: Node): readonly Node[] {
  return isFunction(node) ? [] : [node, ...childrenOf(node).flatMap(ownNodes)];
}

/** Without parentheses and assertions of types. */
export function unwrapped(node: Node): Node {
  return WRAPPER_TYPE.test(node.type) && 'expression' in node ? unwrapped(node.expression as Node) : node;
}

/** The `b` of `a.b()`. */
export function methodOf({ callee }: Call): string | null {
  return 'property' in callee && 'name' in callee.property ? callee.property.name : null;
}

/** The names along a chain such as `t.assert.equal()` or `it.each([])()`, from the left. */
export function chainOf(node: Node): readonly string[] {
  const inner = unwrapped(node);
  if (inner.type === 'Identifier') return [inner.name];
  if (inner.type === 'TaggedTemplateExpression') return chainOf(inner.tag);
  if (isCall(inner)) return chainOf(inner.callee);
  if (inner.type !== 'MemberExpression' && inner.type !== 'OptionalMemberExpression') return [];
  return [...chainOf(inner.object), ...chainOf(inner.property)];
}

/** The variables that a pattern assigns to. */
export function namesIn(pattern: Node | null): readonly string[] {
  switch (pattern?.type) {
    case 'Identifier':
      return [pattern.name];
    case 'ArrayPattern':
      return pattern.elements.flatMap(namesIn);
    case 'ObjectPattern':
      return pattern.properties.flatMap(namesIn);
    case 'ObjectProperty':
      return namesIn(pattern.value);
    case 'RestElement':
      return namesIn(pattern.argument);
    case 'AssignmentPattern':
      return namesIn(pattern.left);
    default:
      return [];
  }
}

/** The variables whose values it reads, also within functions. Scopes are ignored, so this may name too many. */
export function variablesReadIn(node: Node): readonly string[] {
  if (node.type === 'Identifier') return [node.name];
  const named =
    'computed' in node && !node.computed ? [Reflect.get(node, 'property'), Reflect.get(node, 'key')] : [];
  const assigned =
    node.type === 'VariableDeclarator'
      ? node.id
      : node.type === 'AssignmentExpression' && node.operator === '=' && node.left.type === 'Identifier'
        ? node.left
        : null;
  return childrenOf(node)
    .filter((child) => child !== assigned && !named.includes(child))
    .flatMap(variablesReadIn);
}
