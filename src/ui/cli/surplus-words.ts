/** Finds the form that was meant when a command gets too many words, as in `put k two words` or `node kill n1 n2`. */

type Words = readonly string[];

/** The options of Redis's SET as flags of `put`. */
const TTL_UNITS: Readonly<Record<string, string>> = { EX: 's', TTL: 's', PX: 'ms' };
const SET_OPTION = /^(?:EX|PX|EXAT|PXAT|NX|XX|GET|KEEPTTL|IFEQ)$/i;

/** The whole corrected line; null if there is no good guess. `surplus` is the list from the parser's error. */
export function withoutSurplus(id: string, argv: Words, surplus: string): Words | null {
  const range = rangeOf(argv, surplus);
  if (range === null) return null;
  const [start, end] = range;
  const [before, last = '', extra] = [argv.slice(0, start - 1), argv[start - 1], argv.slice(start, end)];
  const line = (...words: Words): Words => [...id.split(':'), ...before, ...words, ...argv.slice(end)];
  const list = [last, ...extra].flatMap((word) => word.split(',').filter((item) => item !== '')).join(',');
  const previous = before.at(-1) ?? '';
  if (id.startsWith('ring:')) return /^(?:-n|--nodes|--add|--remove)$/.test(previous) ? line(list) : null;
  if (/^n\d+(?:,n\d+)+$/.test(list) && /^(?:node:(?!add|rebuild|replace)|fault:isolate)/.test(id))
    return line(list);
  // The word before the surplus ones must be the value, and no part of a flag.
  if (id !== 'put' || last.startsWith('--') || previous.startsWith('-')) return null;
  const flags = putFlags(extra);
  if (flags !== null) return line(last, ...flags);
  if (SET_OPTION.test(extra[0] ?? '')) return ['exec', 'SET', ...argv];
  return line([last, ...extra].join(' '));
}

/** Null unless the surplus words stand together, after another word. */
function rangeOf(argv: Words, surplus: string): readonly [start: number, end: number] | null {
  for (let end = argv.length; end > 1; end -= 1) {
    if (end < argv.length && !argv[end]?.startsWith('-')) continue;
    let start = end;
    for (let length = -2; start > 1 && length < surplus.length; start -= 1)
      length += (argv[start - 1] ?? '').length + 2;
    if (argv.slice(start, end).join(', ') === surplus) return [start, end];
  }
  return null;
}

function putFlags(options: Words): Words | null {
  const isAbsent = (word: string): boolean => word.toUpperCase() === 'NX';
  const condition = options.some(isAbsent) ? ['--if-absent'] : [];
  const [name, count = '', ...more] = options.filter((word) => !isAbsent(word));
  if (name === undefined) return condition;
  const unit = TTL_UNITS[name.toUpperCase()];
  if (unit === undefined || !/^\d+$/.test(count) || more.length > 0) return null;
  return ['--ttl', `${count}${unit}`, ...condition];
}
