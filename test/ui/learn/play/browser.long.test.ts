/** The page of a scenario in a real browser. */
import { describe, expect, it } from 'vitest';
import { scenarioPage } from '../../../../src/ui/learn/play/page/scenario-page.js';
import { findScenario } from '../../../../src/ui/learn/play/scenario-files.js';
import { parseScenario } from '../../../../src/verify/sim/scenario/language/parse-scenario.js';
import { playScenario } from '../../../../src/verify/sim/scenario/play-scenario.js';
import { hasBrowser, useBrowser } from '../../../browser.js';

/** Scripts for the browser, as text because its types are not known here. */
const FITS = `[...document.querySelectorAll('html, section')].every(
  (box) => box.scrollWidth <= box.clientWidth && box.scrollHeight <= box.clientHeight,
)`;
const BACKGROUND = 'getComputedStyle(document.body).backgroundColor';

describe.skipIf(!hasBrowser)('in chromium, the page of a scenario', () => {
  const open = useBrowser();

  it('steps with the keys, fits seven logs of twelve entries, and turns dark', async () => {
    const scenario = parseScenario(`nodes 7\ntimeout n1\nsettle\n${'put k v\n'.repeat(11)}settle\n`, 'full');
    const { frames } = await playScenario(scenario, null, async () => undefined);
    const page = await open(scenarioPage({ name: 'full', scenario }, null, frames), {
      viewport: { width: 1280, height: 720 },
    });
    for (const { step } of frames.slice(0, 3)) {
      expect(await page.textContent('h2')).toBe(step ?? 'Start');
      expect(await page.evaluate(FITS)).toBe(true);
      await page.keyboard.press('ArrowRight');
    }
    await page.keyboard.press('End');
    await page.keyboard.press('ArrowRight');
    expect(await page.evaluate(FITS)).toBe(true);
    expect(await page.locator('.entry').count()).toBe(7 * 12);
    await page.keyboard.press('ArrowLeft');
    expect(await page.textContent('output')).toBe('Step 13 of 14');
    await page.goto(page.url().replace('#13', '#1'));
    await page.getByText('Step 1 of 14').waitFor();
    expect(await page.locator('.arrow').count()).toBe(6);

    const light = await page.evaluate(BACKGROUND);
    await page.emulateMedia({ colorScheme: 'dark' });
    expect(await page.evaluate(BACKGROUND)).not.toBe(light);
    await page.click('#theme');
    expect(await page.evaluate(BACKGROUND)).toBe(light);
  });

  it('asks a question, and judges a click or a key after the step', async () => {
    const lesson = findScenario('election');
    const { frames } = await playScenario(lesson.scenario, null);
    const page = await open(scenarioPage(lesson, null, frames), { viewport: { width: 1280, height: 720 } });
    await page.goto(`${page.url().replace('#0', '')}#7`);
    await page.getByText('What does n1 do about its client?').waitFor();
    expect(await page.evaluate(FITS)).toBe(true);
    await page.keyboard.press('ArrowRight');
    expect(await page.textContent('#prediction')).toMatch(/^Answer: It answers OK at once. Every later/);
    await page.keyboard.press('ArrowLeft');
    await page.getByRole('button', { name: 'until n3 has the entry' }).click();
    expect(await page.textContent('#prediction')).toMatch(/^Wrong. The answer is: It answers OK/);
    expect(await page.evaluate(FITS)).toBe(true);
    await page.keyboard.press('ArrowLeft');
    await page.keyboard.press('c');
    expect(await page.textContent('#prediction')).toMatch(/^Right: It answers OK/);
    expect(await page.textContent('output')).toBe('Step 8 of 9');
  });
});
