/** The ninth view: what the application sends, which of that is frequent or slow, and what its clients wait for. */
import { Text } from 'ink';
import { type ReactElement, useEffect } from 'react';
import { formatCount, formatNumber } from '../../../../base/text/count.js';
import { BLANK, type Line, type Span, spread } from '../../../../base/text/span.js';
import { wrapWords } from '../../../../base/text/text-width.js';
import { type CommandBrowser, LISTS, type Listing } from '../../control/commands/command-browser.js';
import { SLOW_MS } from '../../model/commands/command-groups.js';
import { Lines } from '../lines.js';
import { useTheme } from '../theme.js';
import type { ViewProps } from '../view-props.js';
import { detailsOf, listLines } from './list-lines.js';

/** The names of the lists, the titles of the columns, and the status. */
const FRAME_ROWS = 3;
const DETAIL_ROWS_MAX = 5;

export function ApplicationView({
  browser,
  height,
  state: { identity },
  width,
}: ViewProps & { readonly browser: CommandBrowser | null }): ReactElement {
  const { glyphs } = useTheme();
  const detailRows = browser?.isFrozen === true ? Math.min(DETAIL_ROWS_MAX, Math.floor(height / 4)) : 0;
  const rows = Math.max(1, height - FRAME_ROWS - detailRows);
  useEffect(() => browser?.show(identity), [browser, identity]);
  useEffect(() => browser?.resize(rows), [browser, rows]);
  if (browser === null)
    return <Text dimColor>A replay has no record of an application's commands and clients.</Text>;
  const { listing, selected } = browser;
  const { length } = listing.rows;
  // The newest command stands at the bottom, so its screens are counted from there.
  const top =
    listing.list === 'commands'
      ? Math.max(0, length - rows * (1 + Math.floor((length - 1 - (selected ?? length - 1)) / rows)))
      : rows * Math.floor((selected ?? 0) / rows);
  const table =
    length === 0
      ? [BLANK, [{ text: `  ${whyEmpty(browser, listing)}`, dim: true }]]
      : listLines(listing, { top, rows, selected, width }, glyphs);
  const details = selected === null ? [] : detailsOf(listing, selected);
  // The command comes last, since it may be long.
  const detailLines = details
    .flatMap((text) => wrapWords(text, width))
    .map((text): Line => [{ text, colour: 'cyan' }]);
  const lines = [
    titleLine(browser, listing, width),
    ...filled(table, rows + 1),
    ...filled(detailLines, detailRows),
    [statusOf(browser, listing)],
  ];
  return <Lines lines={lines} width={width} height={height} />;
}

function filled(lines: readonly Line[], length: number): readonly Line[] {
  return Array.from({ length }, (_, row) => lines[row] ?? BLANK);
}

function titleLine(
  { filter, isFrozen, selected }: CommandBrowser,
  { list, rows }: Listing,
  width: number,
): Line {
  const names = LISTS.map(
    (one): Span =>
      one === list ? { text: `[${one.toUpperCase()}]`, bold: true, inverse: true } : { text: ` ${one} ` },
  );
  const position =
    rows.length === 0 ? '' : ` ${formatNumber((selected ?? 0) + 1)} of ${formatNumber(rows.length)}`;
  const left: Line = [
    ...names,
    ...(isFrozen ? [{ text: `  FROZEN${position}`, bold: true }] : []),
    ...(filter === '' ? [] : [{ text: `  filter "${filter}"`, bold: true, colour: 'yellow' } as const]),
  ];
  return spread(
    left,
    [
      { text: 'Left Right', bold: true },
      { text: ' lists', dim: true },
    ],
    width,
  );
}

function whyEmpty({ filter, seen }: CommandBrowser, { list }: Listing): string {
  if (list === 'clients' && seen.clients === null) return 'Asking the nodes.';
  if (filter !== '') return 'Nothing passes the filter. Esc clears it.';
  if (list !== 'clients') return 'No commands yet. They are followed from now on, in every view.';
  const isKnown = seen.clients?.every(({ failure }) => failure === null) === true;
  return isKnown ? 'No application is connected.' : 'No node has reported a client.';
}

function statusOf({ notice, seen, showsCalls }: CommandBrowser, listing: Listing): Span {
  const { list } = listing;
  const { clients, count, isCoarse, isSampling, missed } = seen;
  const failures = (clients ?? []).flatMap(({ failure, node }) =>
    failure === null ? [] : `${node} ${failure}.`,
  );
  const warnings = failures.length > 0 || notice === null ? failures : [notice];
  const sampled = list !== 'clients' && missed > 0;
  const facts =
    list === 'clients'
      ? [clientsText(clients ?? [])]
      : [
          sampled
            ? `${isSampling ? 'SAMPLED: ' : ''}${formatNumber(count)} of ${formatCount(count + missed, 'command')} seen.`
            : `${formatCount(count, 'command')} seen.`,
          ...(list !== 'commands' && isCoarse ? ['Too many patterns: new ones are merged.'] : []),
        ];
  const hasHiddenCalls =
    listing.list === 'commands' &&
    !showsCalls &&
    listing.rows.some(({ command }) => command.calls !== undefined);
  const advice = hasHiddenCalls
    ? 'c shows the calls of scripts and transactions.'
    : `! is ${SLOW_MS} ms or more, without blocking.`;
  const hint = list === 'clients' || warnings.length > 0 ? [] : [advice];
  const text = [...facts, ...warnings, ...hint].join(' ');
  return warnings.length > 0 || (sampled && isSampling) ? { text, colour: 'yellow' } : { text, dim: true };
}

function clientsText(nodes: NonNullable<CommandBrowser['seen']['clients']>): string {
  const listed = nodes.flatMap(({ clients }) => clients);
  const count = nodes.reduce((sum, node) => sum + node.count, 0);
  const blocked = listed.filter(({ blockedMs }) => blockedMs >= 0).length;
  const subscribed = listed.filter(({ subscriptionCount }) => subscriptionCount > 0).length;
  const part = count > listed.length ? `, of which ${formatNumber(listed.length)} are listed` : '';
  return `${formatCount(count, 'client')}${part}: ${blocked} blocked, ${subscribed} subscribed.`;
}
