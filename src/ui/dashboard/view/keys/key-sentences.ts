/** What the view of keys says above and below its table. */

import { timeOfDay } from '../../../../base/system/date-time.js';
import { formatCount, formatNumber } from '../../../../base/text/count.js';
import { sizeText } from '../../../../base/text/figures.js';
import { type Line, type Span, spread } from '../../../../base/text/span.js';
import { isRemoval } from '../../../../contracts/past/past.js';
import { momentText } from '../../../terminal/revision-text.js';
import type { KeyBrowser, Opened } from '../../control/keys/key-browser.js';
import type { Pager } from '../../control/keys/pager.js';
import { sizeOf, ttlOf } from '../../model/keys/key-details.js';
import { shortName } from '../../model/keys/key-name.js';
import { JSON_BYTES_MAX } from '../../model/keys/text-pages.js';
import type { Outage } from '../../model/outage.js';

/** A tree that is renewed less often says how old it is. */
const CURRENT_MS = 5000;

/** `isInShard`: the header above is that of one shard, but the tree is not. */
export function treeTitle(
  { database, filter, tree }: KeyBrowser,
  isInShard: boolean,
  { serving }: Outage,
  width: number,
): Line {
  const { count, isComplete } = tree.scan.index;
  const title: Line = [
    { text: isInShard && serving === null ? 'KEYS of all shards  ' : 'KEYS  ', dim: true },
    { text: `database ${database}  `, bold: true },
    { text: filter === '' ? '' : `/${filter}  `, bold: true, colour: 'yellow' },
    { text: tree.isBySize ? 'largest first  ' : '' },
  ];
  const whole = serving === null ? 'in all' : `in ${formatCount(serving.length, 'shard')}`;
  const extent = isComplete ? (filter === '' ? whole : 'found') : 'so far';
  return spread(title, [{ text: `${formatCount(count, 'key')} ${extent}`, dim: true }], width);
}

export function valueTitle(opened: Opened, width: number): Line {
  const details = opened.pager.page?.details;
  const facts =
    details === undefined || details.type === 'none'
      ? []
      : [details.type, sizeOf(details), ...(details.ttlMs === null ? [] : [`TTL ${ttlOf(details)}`])];
  const title: Line = [
    ...pastMark(opened),
    { text: opened.revisions === undefined ? '' : 'REVISIONS of ', dim: true },
    { text: opened.isElement ? 'ELEMENT of ' : '', dim: true },
    { text: shortName(opened.key), bold: true },
    { text: opened.search === undefined ? '' : `  /${opened.search}`, bold: true, colour: 'yellow' },
    { text: `  ${facts.join(', ')}` },
  ];
  return spread(title, [{ text: pageText(opened.pager), dim: true }], width);
}

function pastMark({ moment }: Opened): Line {
  if (moment === undefined) return [];
  return [
    { text: ` HISTORY: ${momentText(moment)} `, inverse: true, bold: true, colour: 'yellow' },
    { text: ' ' },
  ];
}

/** Empty if there is only one page. */
function pageText({ number, page }: Pager): string {
  if (page?.previous !== undefined) return 'newest first';
  if (number === 0 && (page?.next ?? null) === null) return '';
  const text = `page ${formatNumber(number + 1)}`;
  if (page === null) return text;
  return page.count === undefined
    ? `${text}, ${page.next === null ? 'the last' : 'more follow'}`
    : `${text} of ${formatNumber(page.count)}`;
}

/** The most urgent thing to say; empty if there is none. */
export function statusOf(browser: KeyBrowser, isFrozen: boolean, outage: Outage): Span {
  const { actions, details, opened, preview, tree } = browser;
  const { notice } = actions;
  const reader = opened?.pager ?? tree.scan;
  if (notice?.colour === 'red') return notice;
  const readFailure = outage.failure ?? reader.failure;
  const failure = readFailure ?? preview?.pager.failure ?? (opened === undefined ? details.failure : null);
  if (failure !== null) {
    const age =
      readFailure === null || reader.readMs === null ? 'Cannot read' : `As of ${timeOfDay(reader.readMs)}`;
    return { text: `${age}: ${failure}`, colour: 'yellow' };
  }
  if (notice === null && opened === undefined && outage.note !== null)
    return { text: outage.note, colour: 'yellow' };
  const status = notice ?? (opened === undefined ? treeStatus(browser) : openedStatus(opened, browser));
  const hint = opened === undefined ? `o orders by ${tree.isBySize ? 'name' : 'memory'}.` : '';
  return (
    status ?? {
      text: isFrozen ? 'This view has no history. While frozen, it does not follow changes.' : hint,
      dim: true,
    }
  );
}

function treeStatus({ filter, hasPast, tree }: KeyBrowser): Span | null {
  const { index, memory, pauseMs, readMs, searched } = tree.scan;
  if (searched === 0) return { text: 'Reading...', colour: 'yellow' };
  if (searched !== null)
    return { text: `Scanning: looked at about ${formatNumber(searched)} keys`, colour: 'yellow' };
  if (memory.failure !== null)
    return { text: `Cannot measure the keys: ${memory.failure}`, colour: 'yellow' };
  if (memory.measured > 0)
    return {
      text: `Measuring: ${formatNumber(memory.measured)} of ${formatCount(index.count, 'key')}`,
      dim: true,
    };
  if (index.missing > 0) {
    const { entry, parent } = tree.row ?? {};
    const branch = typeof entry === 'object' && entry.missing > 0 ? entry : parent;
    const missing =
      branch === undefined || branch === index.root || branch.missing === 0
        ? formatCount(index.missing, 'key')
        : `${formatCount(branch.missing, 'key')} under ${shortName(branch.prefix, 20)}`;
    return { text: `No room to list ${missing} (/ finds them, r scans again)`, colour: 'yellow' };
  }
  if (index.count === 0)
    return {
      text:
        filter === ''
          ? `This database has no keys.${hasPast ? ' v shows how to get flushed keys back.' : ''}`
          : `No key matches. Text is a prefix; *text* finds it anywhere in a key.${hasPast ? ' v shows what happened to keys that are gone.' : ''}`,
    };
  return readMs === null || pauseMs < CURRENT_MS
    ? null
    : { text: `Names as of ${timeOfDay(readMs)}; r scans again.`, dim: true };
}

function openedStatus(opened: Opened, browser: KeyBrowser): Span | null {
  const { hasPast, isPretty, preview } = browser;
  const progress = browser.revisions?.progress ?? null;
  if (progress !== null) return { text: progress, colour: 'yellow' };
  const { moment, pager, revisions, search } = opened;
  if (revisions !== undefined && pager.page === null) return { text: 'Reading the log...', colour: 'yellow' };
  const { page } = preview?.pager ?? pager;
  const isPast = moment !== undefined || revisions !== undefined;
  if (isPast && page === null && search === undefined)
    return { text: 'Replaying the log up to this revision...', colour: 'yellow' };
  if (page?.details?.type === 'none') {
    const gone = `The key no longer exists.${hasPast ? ' v shows what happened to it.' : ''}`;
    const selected = browser.revisions?.selected;
    const undo =
      browser.canAct && selected !== undefined && isRemoval(selected) ? ' z brings it back, Z all keys.' : '';
    return { text: isPast ? `The key did not exist after this revision.${undo}` : gone, colour: 'yellow' };
  }
  if (revisions === undefined) return valueStatus(opened, isPretty);
  return { text: `Listed at ${timeOfDay(pager.readMs ?? 0)}; r lists them again.`, dim: true };
}

function valueStatus({ pager, search }: Opened, isPretty: boolean): Span | null {
  const { number, page } = pager;
  if (page === null)
    return { text: search === undefined ? 'Reading...' : 'Searching... Esc stops.', colour: 'yellow' };
  const { details, rows } = page;
  if (search !== undefined && number === 0 && page.next === null)
    return {
      text: `Found ${formatCount(rows.length, 'element')} with this text. Esc shows all again.`,
      dim: rows.length > 0,
    };
  if (isPretty && number === 0 && details?.type === 'string' && details.size > JSON_BYTES_MAX)
    return { text: `Values are decoded and JSON is indented up to ${sizeText(JSON_BYTES_MAX)}.`, dim: true };
  if (rows.length > 0 && !isPretty) return { text: 'Shown as stored; u decodes.', dim: true };
  if (page.lines !== undefined) return { text: 'u shows the value as it is stored.', dim: true };
  return rows.length === 0 ? { text: 'Nothing on this page.' } : null;
}
