/** Styles text for terminals. Without a terminal, or with NO_COLOR, text stays plain. */
import { textWidth } from './text-width.js';

export type Colour = 'red' | 'green' | 'yellow' | 'blue' | 'magenta' | 'cyan';
export type Style = Colour | 'bold' | 'dim' | 'inverse' | 'underline';

/** The codes that start and end a style. */
const CODES: Readonly<Record<Style, readonly [number, number]>> = {
  red: [31, 39],
  green: [32, 39],
  yellow: [33, 39],
  blue: [34, 39],
  magenta: [35, 39],
  cyan: [36, 39],
  bold: [1, 22],
  dim: [2, 22],
  underline: [4, 24],
  inverse: [7, 27],
};

export type Paint = (style: Style, text: string) => string;

/** `NO_COLOR` overrides everything; `FORCE_COLOR` enables colours in pipes. */
export function painterFor(stream: NodeJS.WriteStream, environment: NodeJS.ProcessEnv): Paint {
  const wanted = environment.FORCE_COLOR ? environment.FORCE_COLOR !== '0' : stream.isTTY === true;
  return painter(wanted && !environment.NO_COLOR && environment.TERM !== 'dumb');
}

export function painter(enabled: boolean): Paint {
  return (style, text) => {
    const [on, off] = CODES[style];
    return enabled ? `\u001b[${on}m${text}\u001b[${off}m` : text;
  };
}

const ESCAPE = String.fromCharCode(27);

/** The width in columns, without colour codes. */
export function visibleWidth(text: string): number {
  return textWidth(text.replaceAll(new RegExp(`${ESCAPE}\\[\\d+m`, 'g'), ''));
}
