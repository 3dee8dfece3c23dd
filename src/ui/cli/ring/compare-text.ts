/** The output of `ring compare`. */

import { compact, factor, milliseconds, percent, sizeText } from '../../../base/text/figures.js';
import type { Paint } from '../../../base/text/paint.js';
import { formatTable } from '../../../base/text/table.js';
import type { Comparison, MethodFigures } from './compare.js';

export function formatComparison(comparison: Comparison, paint: Paint): string {
  const { nodes, minimumOnAdd, minimumOnRemove, methods, leftOut } = comparison;
  const columns = [
    { title: 'METHOD' },
    { title: 'KEYS', alignRight: true },
    { title: 'STD DEV', alignRight: true },
    { title: 'FULLEST', alignRight: true },
    { title: 'ADD MOVES', alignRight: true },
    { title: 'REMOVE MOVES', alignRight: true },
    { title: 'LOOKUPS/S', alignRight: true },
    { title: 'TABLE', alignRight: true },
    { title: 'BUILD', alignRight: true },
  ];
  const remarks = leftOut.map(
    ({ method, reason }) => `${paint('yellow', 'left out')} ${method}: ${reason}\n`,
  );
  const keys = Math.max(...methods.map((figures) => figures.keys));
  const least = [
    `${nodes} ${nodes === 1 ? 'node' : 'nodes'}; at least`,
    `${percent(minimumOnAdd)} of the keys must move when one is added`,
    minimumOnRemove === null ? '' : `, ${percent(minimumOnRemove)} when one is removed`,
  ];
  return [
    `${least[0]} ${least[1]}${least[2]}\n\n`,
    formatTable(columns, methods.map(formatMethod)),
    `\nMeasured with ${compact(keys)} keys; by chance, loads differ by ${percent(Math.sqrt(nodes / keys))}.\n`,
    remarks.length > 0 ? `\n${remarks.join('')}` : '',
  ].join('');
}

function formatMethod(figures: MethodFigures): readonly string[] {
  return [
    figures.method,
    compact(figures.keys),
    percent(figures.coefficientOfVariation),
    factor(figures.maxOverMean),
    percent(figures.movedOnAdd),
    figures.movedOnRemove === null ? '-' : percent(figures.movedOnRemove),
    compact(figures.lookupsPerSecond),
    sizeText(figures.tableBytes),
    milliseconds(figures.buildMs),
  ];
}
