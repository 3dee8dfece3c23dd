/** The animated SVG of a recorded terminal: what is visible when. */
import { describe, expect, it } from 'vitest';
import { animationOf, type Frame } from './animation.js';
import { row } from './rows.js';

const CAPTION = { title: 'a <title>', description: 'what & how' };

function frame(durationMs: number, ...lines: readonly string[]): Frame {
  return { cells: lines.map((line) => row(line)), durationMs };
}

function animate(...frames: readonly Frame[]): string {
  return animationOf(frames, CAPTION);
}

/** The text in the window at a moment, computed as a browser does it. */
function shownAt(svg: string, timeMs: number): readonly string[] {
  const [, period, ownDelay] = /g\[class\]\{animation:([\d.]+)s step-end ([-\d.]+)s infinite/.exec(svg) ?? [];
  const content = svg.slice(svg.indexOf('text-anchor="middle"')).split('\n').slice(1);
  let isVisible = true;
  return content.flatMap((element) => {
    const [, lengthMs, delay = ownDelay] =
      /^<g class="t(\d+)"(?: style="animation-delay:([-\d.]+)s")?>/.exec(element) ?? [];
    if (lengthMs !== undefined)
      isVisible = (timeMs - 1000 * Number(delay)) % (1000 * Number(period)) < Number(lengthMs);
    if (element === '</g>') isVisible = true;
    const text = /^<text[^>]*>(.*)<\/text>/.exec(element)?.[1];
    return isVisible && text !== undefined ? [text] : [];
  });
}

describe('a frame', () => {
  const svg = animate(frame(100, 'one', 'same'), frame(300, 'two', 'same'), frame(200, 'one', 'same'));

  it.each([
    [50, 'one'],
    [150, 'two'],
    [350, 'two'],
    [450, 'one'],
    [550, 'one'],
    [650, 'one'],
    [750, 'two'],
  ])('is visible in its time only, in each round: at %i ms', (timeMs, text) => {
    expect([...shownAt(svg, timeMs)].sort()).toEqual([text, 'same'].sort());
  });

  it('adds its duration to the animation', () => {
    expect(svg).toContain('{animation:0.6s ');
  });

  it('that equals the one before it is merged with it', () => {
    expect(animate(frame(100, 'one'), frame(100, 'one'), frame(100, 'two'))).toBe(
      animate(frame(200, 'one'), frame(100, 'two')),
    );
  });
});

it('writes text that does not change once, outside of animated groups', () => {
  const svg = animate(frame(100, 'one', 'same'), frame(100, 'two', 'same'));
  expect(svg.match(/>same</g)).toHaveLength(1);
  expect(animate(frame(100, 'same'))).not.toContain('<g');
});

it('shows the first frame where animations are not supported', () => {
  const svg = animate(frame(100, 'one'), frame(100, 'two'));
  expect(svg).toContain('g[style]{visibility:hidden}');
  expect(svg).toMatch(/<g class="t100">\n<text[^>]*>one</);
  expect(svg).toMatch(/<g class="t100" style="[^"]+">\n<text[^>]*>two</);
});

it('escapes text', () => {
  const svg = animate(frame(100, 'a<b>&c'), frame(100, ''));
  expect(svg).toContain('>a&lt;b&gt;&amp;c</text>');
  expect(svg).toContain('a &lt;title&gt;');
  expect(svg).toContain('what &amp; how');
});

it('leaves out rows that are blank in all frames', () => {
  expect(animate(frame(100, 'a', '', ''), frame(100, 'a', 'b', ''))).toContain('viewBox="0 0 37 94"');
});
