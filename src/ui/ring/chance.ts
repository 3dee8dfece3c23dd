/** Says how far the shares of a ring stray by chance. One ring is only a sample, and may be less even than another with fewer tokens. */
import { listed } from '../../base/text/count.js';
import { percent } from '../../base/text/figures.js';
import { toPrintableText } from '../../base/text/printable.js';
import { wrapWords } from '../../base/text/text-width.js';
import type { NodeShare } from '../../protocols/ring/balance.js';

const NAMED_MAX = 2;

/**
 * With random ring tokens, the share of one node has a beta distribution, and lies within two standard deviations of the fair one
 * about 19 times in 20. So a ring of several nodes has one outside more often than that.
 */
export function usualShares(nodes: number, tokensEach: number): readonly [least: number, most: number] {
  const fair = 1 / nodes;
  const margin = 2 * Math.sqrt((fair * (1 - fair)) / (nodes * tokensEach + 1));
  return [Math.max(0, fair - margin), Math.min(1, fair + margin)];
}

/** Empty for a single node, and if the nodes have different numbers of ring tokens. */
export function chanceLines(
  nodes: readonly Pick<NodeShare, 'name' | 'share' | 'tokens'>[],
  width: number,
): readonly string[] {
  const tokensEach = nodes[0]?.tokens ?? 0;
  if (nodes.length < 2 || nodes.some(({ tokens }) => tokens !== tokensEach)) return [];
  const digits = nodes.length <= 10 ? 0 : Math.ceil(Math.log10(nodes.length));
  const [least, most] = usualShares(nodes.length, tokensEach);
  // A share that is printed like a limit must not be called an exception.
  const printed = (share: number): number => Number.parseFloat(percent(share, digits));
  const outside = nodes
    .filter(({ share }) => printed(share) < printed(least) || printed(share) > printed(most))
    .map(({ name }) => toPrintableText(name));
  const who = outside.length > NAMED_MAX ? `${outside.length} nodes` : listed(outside);
  const exceptions = outside.length === 1 ? ` ${who} is an exception.` : ` ${who} are exceptions.`;
  const range = `${percent(least, digits)} to ${percent(most, digits)}`;
  const rule = `By chance, a node gets ${range}`;
  const odds = `on 19 of 20 such rings.${outside.length === 0 ? '' : exceptions}`;
  return `${rule} ${odds}`.length <= width
    ? [`${rule} ${odds}`]
    : [rule, odds].flatMap((text) => wrapWords(text, width));
}
