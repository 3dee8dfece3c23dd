/** Styles text for terminals. Without a terminal, or with NO_COLOR, text stays plain. */
import { stripVTControlCharacters, styleText } from 'node:util';
import { textWidth } from './text-width.js';

export type Colour = 'red' | 'green' | 'yellow' | 'blue' | 'magenta' | 'cyan';
export type Style = Colour | 'bold' | 'dim' | 'inverse' | 'underline';

export type Paint = (style: Style, text: string) => string;

/** `FORCE_COLOR` enables colours in pipes. `NO_COLOR` overrides it, whereas the check of `styleText` would ignore that with a warning. */
export function painterFor(stream: NodeJS.WriteStream, environment: NodeJS.ProcessEnv): Paint {
  const wanted = environment.FORCE_COLOR ? environment.FORCE_COLOR !== '0' : stream.isTTY === true;
  return painter(wanted && !environment.NO_COLOR && environment.TERM !== 'dumb');
}

export function painter(enabled: boolean): Paint {
  return (style, text) => (enabled ? styleText(style, text, { validateStream: false }) : text);
}

/** The width in columns, without colour codes. */
export function visibleWidth(text: string): number {
  return textWidth(stripVTControlCharacters(text));
}
