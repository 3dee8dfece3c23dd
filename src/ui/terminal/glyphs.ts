/** The symbols of tables and diagrams, in Unicode or plain ASCII. */

export interface Glyphs {
  readonly leader: string;
  readonly selected: string;
  readonly running: string;
  readonly paused: string;
  readonly stopped: string;
  readonly crashed: string;
  readonly silent: string;
  /** A slow link. */
  readonly slow: string;
  /** A link that drops messages. */
  readonly lossy: string;
  /** A cut link, or a node whose links are all cut. */
  readonly cut: string;
  /** A node with a faulty disk, clock or clients. */
  readonly faulty: string;
  readonly unknown: string;
  readonly barFull: string;
  readonly barEmpty: string;
  readonly absent: string;
  readonly compacted: string;
  readonly overwritten: string;
  /** A replica that moves to a node, one that moves away, and one without a vote until it has recovered. */
  readonly arriving: string;
  readonly leaving: string;
  readonly recovering: string;
  /** A key on the ring. */
  readonly key: string;
  readonly pointer: string;
  /** A replica that asks for pre-votes. That of a candidate is `pointer`. */
  readonly preCandidate: string;
  /** Stands above the log entry of the user's write. */
  readonly ownEntry: string;
  readonly ellipsis: string;
  /** Separates two facts. */
  readonly separator: string;
  readonly block: string;
  /** Bars that fill part of a row, the smallest first; the last fills it. */
  readonly levels: readonly string[];
  /** To the right, then clockwise in steps of an eighth. */
  readonly arrows: readonly string[];
  /** Whether Braille characters can draw fine dots. */
  readonly hasBraille: boolean;
  readonly point: string;
  readonly stem: string;
  readonly rule: string;
  /** A line that is broken. */
  readonly dotted: string;
  /** The corners of a box: the upper two, then the lower two. */
  readonly box: string;
  readonly axis: string;
  readonly corner: string;
  readonly tick: string;
}

export const UNICODE: Glyphs = {
  leader: '★',
  selected: '▸',
  running: '●',
  paused: '‖',
  stopped: '○',
  crashed: '✗',
  silent: '~',
  slow: '◔',
  lossy: '%',
  cut: '≠',
  faulty: '!',
  unknown: '?',
  barFull: '▰',
  barEmpty: '▱',
  absent: '·',
  compacted: '▒',
  overwritten: '╳',
  arriving: '↓',
  leaving: '↑',
  recovering: 'r',
  key: '◆',
  pointer: '▲',
  preCandidate: '△',
  ownEntry: '▼',
  ellipsis: '…',
  separator: '·',
  block: '█',
  levels: ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'],
  arrows: ['→', '↘', '↓', '↙', '←', '↖', '↑', '↗'],
  hasBraille: true,
  point: '●',
  stem: '│',
  rule: '─',
  dotted: '┄',
  box: '┌┐└┘',
  axis: '┤',
  corner: '└',
  tick: '┴',
};

export const ASCII: Glyphs = {
  leader: '*',
  selected: '>',
  running: '+',
  paused: '=',
  stopped: 'o',
  crashed: 'x',
  silent: '~',
  slow: 's',
  lossy: 'l',
  cut: '/',
  faulty: '!',
  unknown: '?',
  barFull: '#',
  barEmpty: '-',
  absent: '.',
  compacted: '%',
  overwritten: '!',
  arriving: 'v',
  leaving: '<',
  recovering: 'r',
  key: '@',
  pointer: '^',
  preCandidate: 'q',
  ownEntry: 'v',
  ellipsis: '...',
  separator: '|',
  block: '#',
  levels: ['.', ':', '#'],
  arrows: ['>', '\\', 'v', '/', '<', '\\', '^', '/'],
  hasBraille: false,
  point: 'o',
  stem: '|',
  rule: '-',
  dotted: '.',
  box: '++++',
  axis: '|',
  corner: '+',
  tick: '+',
};

/** Like the C library, uses the first of these variables that is not empty. */
export function hasUnicode(environment: NodeJS.ProcessEnv): boolean {
  const locale = environment.LC_ALL || environment.LC_CTYPE || environment.LANG || '';
  return /utf-?8/i.test(locale);
}

export function glyphsFor(environment: NodeJS.ProcessEnv): Glyphs {
  return hasUnicode(environment) ? UNICODE : ASCII;
}
