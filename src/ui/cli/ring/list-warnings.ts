/** Warns of lists of nodes that are valid, but probably give another ring than the one that was meant. */
import { quoted } from '../../../base/errors/wrong-value.js';
import { splitList } from '../../../base/text/list.js';
import { parseNodes } from './node-names.js';

/** A word of the command line, as the parser has understood it. */
interface Token {
  readonly type: string;
  readonly flag?: string;
  readonly input: string;
}

/** Small numbers and round ones, as in `a:100,b:150`, are more likely weights than ports. */
const isUsualWeight = (weight: number): boolean => weight <= 20 || weight % 50 === 0;

export function listWarnings(tokens: readonly Token[]): readonly string[] {
  return tokens.flatMap(({ flag, input }, at) => {
    if ((flag !== 'nodes' && flag !== 'add') || !Number.isNaN(Number(input))) return [];
    return doubtAbout(input, tokens[at + 1]?.type === 'arg') ?? [];
  });
}

function doubtAbout(list: string, isBeforeKeys: boolean): string | null {
  const items = splitList(list);
  const joined = items.find((item) => /[，、；]/.test(item) && item.split('=').length !== 2);
  if (joined !== undefined)
    return `${quoted(joined)} is taken as one node. Separate nodes with plain commas: a,b,c`;
  if (isBeforeKeys && items.length === 1)
    return `${quoted(list)} is the only node, and the words after it are taken as keys. Separate nodes with commas: --nodes a,b,c`;
  const typed = new Set(items);
  const node = parseNodes(list).find(
    ({ name, weight }) => !isUsualWeight(weight) && typed.has(`${name}:${weight}`),
  );
  if (node === undefined) return null;
  const { name, weight } = node;
  return `In ${quoted(`${name}:${weight}`)}, ${weight} is taken as a weight. For a port, write ${quoted(`${name}:${weight}=1`)}; for a weight, ${quoted(`${name}=${weight}`)}.`;
}
