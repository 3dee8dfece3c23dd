/** A real Chromium for the tests of pages. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import { findProgram } from './process/cluster.js';
import { temporaryFolder } from './temporary-folder.js';

const executablePath = findProgram('chromium');
export const hasBrowser = executablePath !== null;

/** Starts a browser for the suite, and returns a function that opens a page. A test fails if its page reports an error or requests anything. */
export function useBrowser(): (content: string, options?: BrowserContextOptions) => Promise<Page> {
  let browser: Browser;

  beforeAll(async () => {
    const isRoot = process.getuid?.() === 0;
    browser = await chromium.launch({
      executablePath: executablePath ?? '',
      args: isRoot ? ['--no-sandbox'] : [],
    });
  });

  afterAll(() => browser.close());

  return async (content, options = {}) => {
    const file = join(temporaryFolder(), 'page.html');
    writeFileSync(file, content);
    const context = await browser.newContext({ reducedMotion: 'reduce', ...options });
    const page = await context.newPage();
    const complaints: string[] = [];
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', ({ message }) => complaints.push(message));
    page.on('request', (request) => complaints.push(request.url()));
    const url = pathToFileURL(file).href;
    await page.goto(url);
    onTestFinished(async () => {
      await context.close();
      expect(complaints).toEqual([url]);
    });
    return page;
  };
}
