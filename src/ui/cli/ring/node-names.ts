/** Parses lists of nodes on the command line. */

import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { splitList } from '../../../base/text/list.js';
import { PORT_MAX } from '../../../contracts/settings/cluster-settings.js';

export interface NamedNode {
  readonly name: string;
  readonly weight: number;
}

const WEIGHT_MAX = 1000;
const HOST_AND_NUMBER = /^(?:[\w.-]+|\[[^\]]+\]):(\d+)$/;
const HINT = 'Write nodes like a,b,c:2. The number after a colon is a weight.';

/** Parses `a,b,c:2`, `a,b,c=2` or `a:6379,b:6379`. The ring checks the names and weights. Throws a usage error. */
export function parseNodes(text: string): readonly NamedNode[] {
  const items = splitList(text);
  const joined = items.find(
    (item) => (items.length === 1 ? /;|[^\s:]\s+[^\s:]/ : /\t/).test(item) && item.split('=', 3).length !== 2,
  );
  if (joined === undefined) {
    // In a:500,b:2000, the second number is more likely a weight that is too large.
    const hasPorts = items.filter((item) => HOST_AND_NUMBER.test(item)).every(endsWithPort);
    return items.map((item) =>
      hasPorts && endsWithPort(item) ? { name: item, weight: 1 } : parseNode(item),
    );
  }
  throw usageError(
    'AMBIGUOUS_NODE',
    `${quoted(joined)} could be one node or several.`,
    `${HINT} If it is one name, add a weight: NAME=1`,
  );
}

/** A number that is too large for a weight can only be a port. */
function endsWithPort(text: string): boolean {
  const number = Number(HOST_AND_NUMBER.exec(text)?.[1]);
  return number > WEIGHT_MAX && number <= PORT_MAX;
}

function parseNode(text: string): NamedNode {
  const isPlain = text.includes('=');
  // A closing bracket at the end means an IPv6 address without port or weight.
  const separator = /\]\s*$/.test(text) ? -1 : text.lastIndexOf(isPlain ? '=' : ':');
  const name = (separator === -1 ? text : text.slice(0, separator)).trim();
  if (name === '') throw usageError('BAD_NODES', `${quoted(text)} is not a node name.`, HINT);
  if (separator === -1) return { name, weight: 1 };
  const weightText = text.slice(separator + 1).trim();
  if (!isPlain && isAddress(name)) throw ambiguous(text, name, weightText);
  const mayBePort = !isPlain && /^\d{1,5}$/.test(weightText);
  return { name, weight: parseWeight(name, weightText, mayBePort ? `${name}:${weightText}` : null) };
}

/** `address`: name and number together if the number could be a port, otherwise null. */
function parseWeight(name: string, text: string, address: string | null): number {
  const weight = text === '' ? Number.NaN : Number(text);
  if (Number.isNaN(weight)) {
    throw usageError('BAD_WEIGHT', `The weight of node "${name}" is "${text}", which is not a number.`, HINT);
  }
  if (weight <= WEIGHT_MAX) return weight;
  throw usageError(
    'BAD_WEIGHT',
    `The weight of node "${name}" is ${text}, but the maximum is ${WEIGHT_MAX}.`,
    address === null ? HINT : `If this is a port, add a weight: ${address}:1`,
  );
}

/** An address without a port: a host name with dots, localhost, or IPv6, complete or cut off at its last colon. */
function isAddress(name: string): boolean {
  return /^(\[.*\]|localhost|[\w-]+(\.[\w-]+)+\.?|.*:(.*:.*)?)$/i.test(name) && !/\]:\d+$/.test(name);
}

function ambiguous(text: string, name: string, number: string): Error {
  return usageError(
    'AMBIGUOUS_NODE',
    `In "${text}", ${number} could be a port or a weight.`,
    `If it is a port, add a weight: ${text}=1. If it is a weight, write: ${name}=${number}`,
  );
}

/** Parses `a,b`. Throws a usage error. */
export function parseNames(text: string): readonly string[] {
  return splitList(text).map((name) => {
    if (name === '')
      throw usageError('BAD_NODES', `${quoted(text)} is not a node name.`, 'Write nodes like a,b.');
    return name;
  });
}

const NODES_MAX = 1_000_000;

/** `10` means `n1` to `n10`, like the nodes of a cluster; other text is a list. Throws a usage error. */
export function parseNodesOrCount(text: string): readonly NamedNode[] {
  return parseNodeCount(text) ?? parseNodes(text);
}

/** Null if the text is not a number. A single node whose name is a number needs a weight, as in `7=1`. */
function parseNodeCount(text: string): readonly NamedNode[] | null {
  const length = text.trim() === '' ? Number.NaN : Number(text);
  if (Number.isNaN(length)) return null;
  if (Number.isInteger(length) && length >= 1 && length <= NODES_MAX) {
    return Array.from({ length }, (_, index) => ({ name: `n${index + 1}`, weight: 1 }));
  }
  throw usageError(
    'BAD_NODES',
    `${quoted(text)} is not a number of nodes.`,
    `Use a number from 1 to ${NODES_MAX}, or a list of names.`,
  );
}
