/** One finding of an exploration, for people. Only tests, paths and command lines may be wider than 80 columns. */
import { listed } from '../../../base/text/count.js';
import { visible } from '../../../base/text/printable.js';
import { fittingStart, textWidth, wrapText, wrapWords } from '../../../base/text/text-width.js';
import {
  type Behaviour,
  type ClientFinding,
  type Finding,
  type Frame,
  type HalfDone,
  type NamedTest,
  type OverlapEvidence,
  type TracedRequest,
  testText,
} from '../../../verify/explore/exploration.js';

export const COLUMNS = 80;
const LABEL_COLUMNS = 12;
const FIELD_COLUMNS = COLUMNS - LABEL_COLUMNS;
const CALL_COLUMNS = FIELD_COLUMNS / 2;
const REPLY_COLUMNS = 24;
const MESSAGE_LINES_MAX = 3;
const WRITES_MIN = 8;
const BEHAVIOURS: Readonly<Record<Behaviour, string>> = {
  resends: 'It sends a write again if the reply was lost. That affects:',
  'stays with a former master': 'It keeps its connection to a former master, which refuses all writes.',
  'has no timeout': 'It waited on a silent connection until the test was ended.',
};

export type Lines = readonly string[];

export function titleOf({ client, harm, request }: Finding): string {
  if (client.length === 0) return `${harm}: ${request}`;
  const libraries = librariesIn(client).join(', ');
  return `the client${libraries && ` (${oneLine(libraries)})`} ${listed(client.map(({ behaviour }) => behaviour))}`;
}

function librariesIn(client: readonly ClientFinding[]): readonly string[] {
  return [...new Set(client.flatMap(({ libraries }) => libraries))].sort();
}

export function halfDoneText({ left, place }: HalfDone): string {
  const where =
    place === null ? '' : `${placeText(place)}${place.function && ` in ${oneLine(place.function)}`}: `;
  return where + oneLine(left);
}

export function findingLines(finding: Finding, listedMax = Number.POSITIVE_INFINITY): Lines {
  const {
    changes,
    client,
    effect,
    harm,
    keys,
    note,
    otherTests,
    output,
    remedy,
    repeat,
    request,
    test,
    title,
  } = finding;
  const others = otherTests.length === 0 ? '' : ` (and ${otherTests.length} more)`;
  const harms = finding.harms.slice(1).filter((one) => !finding.also.some((flaw) => flaw.harm === one));
  return [
    ...clientLines(client, Math.max(listedMax, WRITES_MIN)),
    ...fieldLines({
      Example: client.length === 0 ? [] : [cut(`${harm}: ${request}`, FIELD_COLUMNS)],
      Line: stackLines(finding.place),
      Waits: stackLines(finding.waitsAt.slice(0, 2)),
      Script: title === null ? [] : [cut(title, FIELD_COLUMNS)],
      Test: test === null ? [] : [nameOf(test) + others],
      Keys: keys.length > 1 && client.length === 0 ? [cut(oneLine(keys.join(' ')), FIELD_COLUMNS)] : [],
      Calls: (finding.overlap?.calls ?? []).flatMap((call, at) => statementLines(call, `${at + 1}. `)),
      Fault: harm === 'race' ? [] : [`${effect}, at the request with the mark`],
      [harm === 'race' ? 'Order' : 'Sent']: harm === 'race' ? raceLines(finding) : traceLines(finding),
      Data: (changes ?? []).flatMap(({ key, withFault, withoutFault }) =>
        prose(`${key}: ${withFault} (without the fault: ${withoutFault})`),
      ),
      Result: resultLines(finding),
      Also: client.length === 0 && harms.length > 0 ? [listed(harms)] : [],
      Note: prose(note),
      Remedy: client.length === 0 ? prose(remedy) : [],
      Output: [visible(output)],
      Repeat: [visible(repeat)],
    }),
    ...finding.also.flatMap((flaw) =>
      fieldLines({
        Also: prose(alsoText(flaw)),
        Order: flaw.harm === 'race' ? raceLines(flaw) : [],
        Note: prose(flaw.note),
        Remedy: flaw.remedy === remedy ? [] : prose(flaw.remedy),
        Repeat: [visible(flaw.repeat)],
      }),
    ),
  ];
}

function alsoText({ effect, exemption, harm, request }: Finding['also'][number]): string {
  return `${harm}: ${request}, with ${effect}${exemption === null ? '' : ` (undecided: ${exemption})`}`;
}

export function briefLines({ also, client, place, repeat }: Finding): Lines {
  return [
    ...clientLines(client, WRITES_MIN),
    ...fieldLines({
      Line: client.length === 0 ? stackLines(place.slice(0, 2)) : [],
      Repeat: [visible(repeat)],
    }),
    ...also.flatMap((flaw) => fieldLines({ Also: prose(alsoText(flaw)), Repeat: [visible(flaw.repeat)] })),
  ];
}

export function placeText({ file, line }: Frame): string {
  return `${oneLine(file)}:${line}`;
}

/** If an entry is about several libraries, each behaviour says which of them have it. */
function clientLines(client: readonly ClientFinding[], writesMax: number): Lines {
  const namesLibraries = librariesIn(client).length > 1;
  return client.flatMap((one) => behaviourLines(one, writesMax, namesLibraries));
}

function behaviourLines(
  { behaviour, libraries, remedy, writes }: ClientFinding,
  writesMax: number,
  namesLibraries: boolean,
): Lines {
  const rows = writes
    .slice(0, writesMax)
    .map(
      ({ harm, place, request }) =>
        cut(`  ${harm}: ${request}`, FIELD_COLUMNS) + (place ? ` (${placeText(place)})` : ''),
    );
  if (writes.length > writesMax) rows.push(`  and ${writes.length - writesMax} more in report.txt`);
  return fieldLines({
    Client: [...prose(BEHAVIOURS[behaviour]), ...(behaviour === 'resends' ? rows : [])],
    Library: namesLibraries && libraries.length > 0 ? prose(oneLine(listed(libraries))) : [],
    Remedy: prose(remedy),
  });
}

function fieldLines(fields: Readonly<Record<string, Lines>>): Lines {
  return Object.entries(fields).flatMap(([label, lines]) =>
    lines.map((line, row) => (row === 0 ? `   ${label}:` : '').padEnd(LABEL_COLUMNS) + line),
  );
}

function stackLines(frames: readonly Frame[]): Lines {
  return frames.map(
    (frame, at) =>
      `${at === 0 ? '' : '  from '}${placeText(frame)}${/^[\w.#?!]+$/.test(frame.function) ? ` in ${frame.function}` : ''}`,
  );
}

/** The other harms are in the data, and a test that fails because its client was stopped adds nothing to them. */
function resultLines({ harm, message, overlap, test }: Finding): Lines {
  if (overlap !== undefined) return overlap.seen.flatMap(seenLines);
  if (harm === 'never expires' || harm === 'lost' || harm === 'lock of another owner') return [];
  if (message === null) return ['The test still passed.'];
  const told = messageLines(message);
  if (told.length === 0) return ['It failed without a message.'];
  return test === null
    ? told.slice(-MESSAGE_LINES_MAX).flatMap(prose)
    : prose(told.join(' ')).slice(0, MESSAGE_LINES_MAX);
}

function statementLines({ file, line, text }: OverlapEvidence['calls'][number], label = ''): Lines {
  const indent = ' '.repeat(Math.max(2, label.length));
  return [`${label}${oneLine(file)}:${line}`, cut(`${indent}${oneLine(text)}`, FIELD_COLUMNS)];
}

function seenLines({ inOrder, overlapped, reversed, statement }: OverlapEvidence['seen'][number]): Lines {
  const orders = { 'overlapping:': overlapped, '1, then 2:': inOrder, '2, then 1:': reversed };
  return [
    ...(statement === null ? ['the test'] : statementLines(statement)),
    ...Object.entries(orders).map(([order, text]) =>
      cut(`  ${order.padEnd(13)}${messageLines(text).join(' ')}`, FIELD_COLUMNS),
    ),
  ];
}

function traceLines({ effect, trace }: Finding): Lines {
  return trace.flatMap(({ connection, isStruck, reply, request }, at) => {
    const isLost = isStruck && /repl|silence/.test(effect);
    const answer =
      isStruck && effect === 'cut-off'
        ? ' (not carried out)'
        : ` -> ${cut(oneLine(reply ?? 'no reply'), REPLY_COLUMNS)}${isLost ? ' (lost)' : ''}`;
    const line = `${cut(`${isStruck ? '>' : ' '} ${request}`, FIELD_COLUMNS - textWidth(answer))}${answer}`;
    return at > 0 && trace[at - 1]?.connection !== connection
      ? [`  on connection ${connection}:`, line]
      : line;
  });
}

/** After a stale read, the trace has the two reads, and then the two writes. In an overlap, any reply may matter. */
function raceLines({ overlap, trace }: Finding): Lines {
  const cellOf = ({ reply, request }: TracedRequest, isRead: boolean): Lines => {
    const parts = isRead ? [request, `  -> ${oneLine(reply ?? '')}`] : [request];
    const whole = parts.map((part) => part.trim()).join(' ');
    return textWidth(whole) <= CALL_COLUMNS ? [whole] : parts.map((part) => cut(part, CALL_COLUMNS));
  };
  return [
    `${'first call'.padEnd(CALL_COLUMNS)}second call`,
    ...trace.flatMap((one, at) =>
      cellOf(one, overlap === undefined ? at < 2 : one.reply !== null && one.reply !== 'OK').map(
        (line) => ' '.repeat(one.call === 2 ? CALL_COLUMNS : 0) + line,
      ),
    ),
  ];
}

function prose(text: string | null): Lines {
  return text === null ? [] : wrapped(text, FIELD_COLUMNS);
}

export function messageLines(message: string | null): Lines {
  return (message ?? '').split('\n').flatMap((line) => oneLine(line).trim() || []);
}

export function nameOf(test: NamedTest): string {
  return oneLine(testText(test));
}

export function oneLine(text: string): string {
  return visible(text.replaceAll(/[\t\n\r]/g, ' '));
}

export function wrapped(text: string, width = COLUMNS): Lines {
  return wrapWords(text, width).flatMap((line) => wrapText(line, width));
}

export function cut(text: string, columns: number): string {
  return textWidth(text) <= columns ? text : `${fittingStart(text, columns - 3)}...`;
}
