/** The look of the dashboard: the characters that the terminal supports, and colours. */
import { createContext, useContext } from 'react';
import type { Colour } from '../../../base/text/paint.js';
import { type Glyphs, glyphsFor, UNICODE } from '../../terminal/glyphs.js';

/** Used for roles and for timeline entries about them. */
export const ROLE_COLOURS = { leader: 'green', candidate: 'magenta' } as const satisfies Record<
  string,
  Colour
>;

export interface Theme {
  readonly hasColours: boolean;
  readonly glyphs: Glyphs;
}

export function themeFor(environment: NodeJS.ProcessEnv): Theme {
  return { hasColours: !environment.NO_COLOR, glyphs: glyphsFor(environment) };
}

export const ThemeContext = createContext<Theme>({ hasColours: true, glyphs: UNICODE });

export function useTheme(): Theme {
  return useContext(ThemeContext);
}
