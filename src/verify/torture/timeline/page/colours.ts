/** The colours of the page's style, for drawing on a canvas. */

const NAMES = [
  ...(['paper', 'ink', 'quiet', 'line', 'fault', 'leader', 'violation'] as const),
  ...(['acknowledged', 'refused', 'unknown'] as const),
] as const;

export type Colours = Readonly<Record<(typeof NAMES)[number], string>>;

/** The style has other values for dark pages, so they are read for each frame. */
export function coloursOf(element: Element): Colours {
  const style = getComputedStyle(element);
  return Object.fromEntries(
    NAMES.map((name) => [name, style.getPropertyValue(`--${name}`)]),
  ) as unknown as Colours;
}
