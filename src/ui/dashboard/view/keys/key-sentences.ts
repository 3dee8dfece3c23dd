/** What the view of keys says above and below its table. */
import { formatCount, formatNumber } from '../../../../base/text/count.js';
import { type Line, type Span, spread } from '../../../../base/text/span.js';
import { timeOfDay } from '../../../terminal/time-of-day.js';
import type { KeyBrowser } from '../../control/keys/key-browser.js';
import type { Pager } from '../../control/keys/pager.js';
import { sizeOf, ttlOf } from '../../model/keys/key-details.js';
import { shortName } from '../../model/keys/key-name.js';

/** `isInShard`: the header above is that of one shard, but the list is not. */
export function titleLine(
  { database, filter, list, opened }: KeyBrowser,
  isInShard: boolean,
  width: number,
): Line {
  if (opened === undefined) {
    const found = list.page === null ? '' : formatCount(list.page.rows.length, 'key');
    const title: Line = [
      { text: isInShard ? 'KEYS of all shards  ' : 'KEYS  ', dim: true },
      { text: `database ${database}  `, bold: true },
      { text: filter === '' ? '' : `/${filter}  `, bold: true, colour: 'yellow' },
    ];
    const page = pageText(list);
    return spread(title, [{ text: page === '' ? found : `${found} on ${page}`, dim: true }], width);
  }
  const details = opened.pager.page?.details;
  const facts =
    details === undefined || details.type === 'none'
      ? []
      : [details.type, sizeOf(details), ...(details.ttlMs === null ? [] : [`TTL ${ttlOf(details)}`])];
  const title: Line = [
    { text: opened.isElement ? 'ELEMENT of ' : '', dim: true },
    { text: shortName(opened.key), bold: true },
    { text: `  ${facts.join(', ')}` },
  ];
  return spread(title, [{ text: pageText(opened.pager), dim: true }], width);
}

/** Empty if there is only one page. */
function pageText({ number, page }: Pager): string {
  if (number === 0 && (page?.next ?? null) === null) return '';
  const text = `page ${formatNumber(number + 1)}`;
  if (page === null) return text;
  return page.count === undefined
    ? `${text}, ${page.next === null ? 'the last' : 'more follow'}`
    : `${text} of ${formatNumber(page.count)}`;
}

/** The most urgent thing to say; empty if there is none. */
export function statusOf(browser: KeyBrowser, isFrozen: boolean): Span {
  const { details, filter, notice, opened, pager } = browser;
  const { page, readMs, searched } = pager;
  if (notice?.failed === true) return { text: notice.text, colour: 'red' };
  const failure = pager.failure ?? (opened === undefined ? details.failure : null);
  if (failure !== null) {
    const age = pager.failure === null || readMs === null ? 'Cannot read' : `As of ${timeOfDay(readMs)}`;
    return { text: `${age}: ${failure}`, colour: 'yellow' };
  }
  if (notice !== null) return { text: notice.text, colour: 'green' };
  if (searched !== null)
    return {
      text: searched === 0 ? 'Reading...' : `Searching: looked at about ${formatNumber(searched)} keys`,
      colour: 'yellow',
    };
  if (page?.details?.type === 'none') return { text: 'The key no longer exists.', colour: 'yellow' };
  if (isFrozen)
    return { text: 'This view has no history. While frozen, it does not follow changes.', dim: true };
  if (page?.rows.length !== 0) return { text: '' };
  if (pager.number > 0 || opened !== undefined) return { text: 'Nothing on this page.' };
  return {
    text:
      filter === ''
        ? 'This database has no keys.'
        : 'No key matches. Text is a prefix; *text* finds it anywhere in a key.',
  };
}
