/** The SVG of a terminal: positions and styles of characters, and escaping. */
import { describe, expect, it } from 'vitest';
import type { ScreenCell } from '../ui/terminal/screen-cell.js';
import { row } from './rows.js';
import { svgOf } from './svg.js';

function draw(...rows: readonly (readonly ScreenCell[])[]): string {
  return svgOf(rows, { title: 'a <title>', description: 'what & how' });
}

describe('text', () => {
  it('has the position and width of its cells', () => {
    expect(draw(row('  ab'))).toContain('<text x="30.8" y="57.5" textLength="16.8">ab</text>');
  });

  it('is split at repeated blanks, since SVG may collapse them', () => {
    expect(draw(row('a b   c'))).toContain(
      '<text x="14" y="57.5" textLength="25.2">a b</text>\n<text x="64.4" y="57.5" textLength="8.4">c</text>',
    );
  });

  it('that is not ASCII has a position for each character, so that the font does not matter', () => {
    expect(draw(row('a▰▱'))).toContain('<text x="22.4 30.8" y="57.5">▰▱</text>');
  });

  it('of Braille characters is drawn as dots', () => {
    expect(draw(row('a⣀'), row(' ⠁', { colour: 2 }))).toMatch(
      /<path transform="[^"]+" d="M2 3h0M3 3h0"\/>\n<path class="c2" transform="[^"]+" d="M2 4h0"\/>/,
    );
  });

  it('is escaped', () => {
    const svg = draw(row('a<b>&c'));
    expect(svg).toContain('>a&lt;b&gt;&amp;c</text>');
    expect(svg).toContain('a &lt;title&gt;');
    expect(svg).toContain('what &amp; how');
  });
});

describe('styles', () => {
  it('become classes, with one element for neighbours of the same style', () => {
    const svg = draw([
      ...row('ab', { colour: 2, isBold: true }),
      ...row('cd', { isDim: true, isUnderlined: true }),
    ]);
    expect(svg).toContain('<text class="c2 b" x="14" y="57.5" textLength="16.8">ab</text>');
    expect(svg).toContain('<text class="d u" x="30.8" y="57.5" textLength="16.8">cd</text>');
  });

  it('draw bright colours like normal ones', () => {
    expect(draw(row('x', { colour: 10 }))).toContain('class="c2"');
  });

  it('fill inverse cells with their colour, including blanks', () => {
    const svg = draw(row('A B', { colour: 6, isInverse: true }));
    expect(svg).toContain('<rect x="14" y="44" width="25.2" height="18" fill="#56d4dd"/>');
    expect(svg).toContain('<text class="p" x="14"');
    expect(draw(row('A', { isInverse: true }))).toContain('fill="#d5d9e0"/>');
  });
});

it('leaves out blank rows at the end, and is the same for the same cells', () => {
  const svg = draw(row('abc'), row('   '), row('a'), row('   '), row('   '));
  expect(svg).toMatch(/^<svg xmlns="http:\/\/www\.w3\.org\/2000\/svg" viewBox="0 0 54 112"/);
  expect(svg).toBe(draw(row('abc'), row('   '), row('a')));
  expect(svg.trimEnd()).toMatch(/<\/svg>$/);
});
