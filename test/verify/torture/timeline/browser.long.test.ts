/** The page of a run in a real browser. */
import type { BrowserContextOptions, Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { timelineHtml } from '../../../../src/verify/torture/timeline/timeline-html.js';
import { hasBrowser, useBrowser } from '../../../browser.js';
import { violatedRun } from './sample-run.js';

/** Scripts for the browser, as text because its types are not known here. */
const COUNT_COLOURS = `(canvas) => {
  const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
  return new Set(new Uint32Array(data.buffer)).size;
}`;
const READ_COLOURS = `Object.fromEntries(
  ['paper', 'ink', 'quiet', 'acknowledged', 'unknown', 'violation'].map((name) => [
    name,
    getComputedStyle(document.body).getPropertyValue('--' + name),
  ]),
)`;

/** The relative luminance of `#rrggbb`, as defined by the Web Content Accessibility Guidelines. */
function luminance(colour = ''): number {
  const [red = 0, green = 0, blue = 0] = [1, 3, 5].map((at) => {
    const value = Number.parseInt(colour.slice(at, at + 2), 16) / 255;
    return value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

describe.skipIf(!hasBrowser)('in chromium, the page', () => {
  const run = violatedRun();
  const html = timelineHtml(run);
  const openPage = useBrowser();
  const open = (options: BrowserContextOptions = {}, content = html): Promise<Page> =>
    openPage(content, options);

  /** The visible part of the run, in seconds. */
  async function rangeOf(page: Page): Promise<readonly [from: number, until: number]> {
    const text = await page.locator('#range').textContent();
    const [, from, until] = /^([\d.]+) s to ([\d.]+) s$/.exec(text ?? '') ?? [];
    return [Number(from), Number(until)];
  }

  /** The lines of the tooltip; none if it is hidden. */
  const tooltipOf = (page: Page): Promise<readonly string[]> =>
    page.locator('#tooltip:not([hidden]) p').allTextContents();

  const coloursIn = (page: Page, canvas: string): Promise<number> =>
    page.evaluate(`(${COUNT_COLOURS})(document.getElementById('${canvas}'))`);

  it.each(['light', 'dark'] as const)(
    'draws every track, with readable text, in a %s scheme',
    async (colorScheme) => {
      const page = await open({ colorScheme });
      for (const canvas of ['backdrop', 'axis', 'faults', 'leaders', 'throughput', 'latency', 'clients']) {
        await expect.poll(() => coloursIn(page, canvas), { message: canvas }).toBeGreaterThan(2);
      }
      const { paper, ...inks }: Readonly<Record<string, string>> = await page.evaluate(READ_COLOURS);
      expect(luminance(paper) > 0.5).toBe(colorScheme === 'light');
      for (const [name, ink] of Object.entries(inks)) {
        const [dark = 0, light = 0] = [luminance(paper), luminance(ink)].sort((one, other) => one - other);
        expect((light + 0.05) / (dark + 0.05), name).toBeGreaterThan(4.5);
      }
    },
  );

  it('zooms and moves by keyboard', async () => {
    const page = await open();
    await page.locator('#chart').focus();
    await page.keyboard.press('+');
    expect(await rangeOf(page)).toEqual([4, 12]);
    await page.keyboard.press('ArrowRight');
    expect(await rangeOf(page)).toEqual([6, 14]);
    await page.keyboard.press('-');
    expect(await rangeOf(page)).toEqual([0, 16]);
  });

  it('zooms by Ctrl and wheel, moves by mouse, and leaves the plain wheel to the page', async () => {
    const page = await open();
    await page.locator('#clients').hover();
    await page.mouse.wheel(0, 50);
    await expect.poll(() => page.evaluate('scrollY')).toBeGreaterThan(0);
    expect(await rangeOf(page)).toEqual([0, 16]);
    await page.keyboard.down('Control');
    await page.mouse.wheel(0, -100);
    await page.keyboard.up('Control');
    await expect.poll(async () => (await rangeOf(page))[0]).toBeGreaterThan(0);
    const [from] = await rangeOf(page);
    const { x = 0, y = 0 } = (await page.locator('#clients').boundingBox()) ?? {};
    await page.mouse.move(x + 400, y + 20);
    await page.mouse.down();
    await page.mouse.move(x + 300, y + 20);
    await page.mouse.up();
    expect((await rangeOf(page))[0]).toBeGreaterThan(from);
  });

  it('describes an operation under the pointer', async () => {
    const page = await open();
    await page.locator('#clients').hover({ position: { x: 500, y: 8 } });
    const lines = [
      /^(GET|SET|INCR|MULTI) /,
      /^acknowledged: /,
      /^client c1 to node n\d$/,
      /^at [\d.]+ s \(09:30:\d\d/,
    ];
    await expect.poll(() => tooltipOf(page)).toEqual(lines.map((line) => expect.stringMatching(line)));
    await page.mouse.move(5, 5);
    await expect.poll(() => tooltipOf(page)).toEqual([]);
  });

  it('jumps to the violation, and from there to the operations around it', async () => {
    const page = await open();
    await page.getByRole('button', { name: 'Show in the timeline' }).click();
    const stale = ['GET k5', 'acknowledged: v2811', 'client c8 to node n2'];
    expect(await tooltipOf(page)).toEqual(
      expect.arrayContaining([...stale, 'contradicts the other responses']),
    );
    const [from, until] = await rangeOf(page);
    expect(from).toBeLessThan(3.7806);
    expect(until).toBeGreaterThan(3.7806);
    expect(until - from).toBeLessThan(2);
    await page.keyboard.press('p');
    expect(await tooltipOf(page)).toHaveLength(4);
    await page.keyboard.press('n');
    expect(await tooltipOf(page)).toEqual(expect.arrayContaining(stale));
  });

  describe('on a phone', () => {
    const phone = { viewport: { width: 360, height: 740 }, hasTouch: true, isMobile: true };

    it('fits the width of the screen', async () => {
      const page = await open(phone);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    });

    it('zooms with two fingers, and describes what is tapped', async () => {
      const page = await open(phone);
      const clients = page.locator('#clients');
      await clients.tap({ position: { x: 200, y: 8 } });
      // The browser turns a touch into a click only after it has confirmed the touch.
      await expect.poll(() => tooltipOf(page)).toContainEqual(expect.stringMatching(/^client c1 to node n/));
      const { x = 0, y = 0 } = (await clients.boundingBox()) ?? {};
      const session = await page.context().newCDPSession(page);
      const touch = (type: 'touchStart' | 'touchMove' | 'touchEnd', ...places: readonly number[]) =>
        session.send('Input.dispatchTouchEvent', {
          type,
          touchPoints: places.map((place, id) => ({ x: x + place, y: y + 20, id })),
        });
      await touch('touchStart', 150, 200);
      await touch('touchMove', 120, 230);
      await touch('touchMove', 100, 250);
      await touch('touchEnd');
      await expect.poll(() => rangeOf(page).then(([from, until]) => until - from)).toBeLessThan(8);
    });
  });

  it('finds the violation by keyboard alone', async () => {
    const page = await open();
    await page.getByRole('button', { name: 'Show in the timeline' }).press('Enter');
    expect(await tooltipOf(page)).toContain('contradicts the other responses');
    await page.keyboard.press('0');
    await page.keyboard.press('Escape');
    expect(await tooltipOf(page)).toEqual([]);
    expect(await rangeOf(page)).toEqual([0, 16]);
    await page.keyboard.press('v');
    expect(await tooltipOf(page)).toContain('contradicts the other responses');
  });

  it('works without leaders, violations and operations', async () => {
    const nothing = { leaders: [], faults: [], operations: [], findings: [], endedMs: 0 };
    const page = await open({}, timelineHtml({ ...run, ...nothing, engine: 'paxos', verdict: 'Unknown' }));
    expect(await page.getByRole('button', { name: 'Violation' }).count()).toBe(0);
    await page.locator('#chart').press('n');
    await page.locator('#chart').press('+');
  });
});
