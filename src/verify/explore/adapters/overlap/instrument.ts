/**
 * Transforms a file of the project so that the runtime can hold a call while another one runs. A server cannot do that if the two share a
 * connection, because replies keep their order. So each `await` and each `then` becomes a point at which the runtime may wait.
 *
 * Unless a call is held there, a point adds no step to a promise. Lines keep their numbers, and types stay for the runner to remove.
 */
import { type ParserPlugin, parse } from '@babel/parser';
import type { Function as FunctionNode, Node } from '@babel/types';
import MagicString from 'magic-string';
import { RUNTIME_NAME, siteOf } from './protocol.js';
import { splitBody } from './split-body.js';
import {
  chainOf,
  childrenOf,
  endOf,
  isCall,
  isFunction,
  lineOf,
  methodOf,
  startOf,
  unwrapped,
} from './syntax.js';

const RUNTIME = `globalThis.${RUNTIME_NAME}`;
const DEFINES_TEST = /^(?:it|fit|test|specify)$/;
/** A further argument would change what these mean. */
const SPECIAL_CALLEE = /^(?:Import|Super)$/;

/** The function around a node. */
interface Scope {
  readonly node: FunctionNode;
  /** That of the nearest function with a name; empty if there is none. */
  readonly name: string;
  readonly isTestBody: boolean;
}

/** `file` is an absolute path without symbolic links. Returns null if the source cannot be parsed. */
export function instrument(source: string, file: string): string | null {
  const program = tryParse(source, file);
  if (program === null) return null;
  const code = new MagicString(source);
  // Edits at the same place nest in the order in which they are made, so children come first.
  const visit = (node: Node, parent: Node | null, outer: Scope | null): void => {
    const scope = isFunction(node) ? scopeOf(node, parent, outer) : outer;
    for (const child of childrenOf(node)) visit(child, node, scope);
    // To hold a call in the test itself would only give one of the serial orders.
    if (scope !== null && !scope.isTestBody) addPoints(code, node, scope, file);
    if (scope?.node === node && scope.isTestBody && scope.node.body.type === 'BlockStatement')
      splitBody(code, scope.node.body, file);
  };
  visit(program, null, null);
  return `${code.toString()}\n;${RUNTIME}?.hasLoaded(${JSON.stringify(file)});\n`;
}

function tryParse(source: string, file: string): Node | null {
  const language: ParserPlugin[] = /\.[cm]?ts$/.test(file)
    ? ['typescript']
    : file.endsWith('.tsx')
      ? ['typescript', 'jsx']
      : ['jsx'];
  try {
    return parse(source, {
      sourceType: 'unambiguous',
      plugins: [...language, 'decorators-legacy'],
      allowAwaitOutsideFunction: true,
      allowReturnOutsideFunction: true,
      attachComment: false,
      createParenthesizedExpressions: true,
    }).program;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

function scopeOf(node: FunctionNode, parent: Node | null, outer: Scope | null): Scope {
  const isTestBody =
    parent !== null &&
    isCall(parent) &&
    parent.callee !== node &&
    chainOf(parent.callee)
      .slice(0, 2)
      .some((name) => DEFINES_TEST.test(name));
  const labels = [node, ...(parent === null ? [] : [parent])].flatMap((one) =>
    ['id', 'key', 'left'].flatMap((field) => Reflect.get(one, field) ?? []),
  );
  const [name = outer?.name ?? ''] = labels.flatMap((label: Node) => chainOf(label).slice(-1));
  return { node, name, isTestBody };
}

function addPoints(code: MagicString, node: Node, { name, node: around }: Scope, file: string): void {
  const site = (at: Node): string => JSON.stringify(siteOf(file, lineOf(at), startOf(at), name));
  const wrap = (method: 'after' | 'beforeCallback', value: Node): void => {
    code.prependRight(startOf(value), ` (${RUNTIME}?.${method} ?? ((_, value) => value))(${site(value)}, `);
    code.appendLeft(endOf(value), ')');
  };
  // The point is a last argument, so that the call waits after it has computed the others, as a request on its way would.
  const holdBefore = (value: Node | null | undefined): void => {
    const call = value && unwrapped(value);
    if (
      !call ||
      !isCall(call) ||
      SPECIAL_CALLEE.test(call.callee.type) ||
      chainOf(call.callee).join() === 'eval'
    )
      return;
    const last = call.arguments.at(-1);
    const point = `...(${RUNTIME}?.holdsBefore(${site(call)}) ? await ${RUNTIME}.released() : [])`;
    code.appendLeft(last ? endOf(last) : endOf(call) - 1, last ? `, ${point}` : point);
  };
  if (node.type === 'AwaitExpression') {
    holdBefore(node.argument);
    wrap('after', node.argument);
  } else if (node.type === 'ReturnStatement' && around.async) holdBefore(node.argument);
  else if (node === around && around.async) holdBefore(around.body);
  else if (isCall(node) && methodOf(node) === 'then') {
    const [callback] = node.arguments;
    if (callback !== undefined && callback.type !== 'SpreadElement') wrap('beforeCallback', callback);
  }
}
