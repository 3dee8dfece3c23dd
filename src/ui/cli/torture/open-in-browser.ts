/** Opens a file in the user's browser. */

import { setTimeout } from 'node:timers/promises';
import { execa } from 'execa';
import { withoutInherited } from '../../../base/process/inherited-descriptors.js';

/** Some openers stay until the browser is closed. */
const FAILURE_MS_MAX = 2000;

/** Returns false if there is no browser. */
export async function openInBrowser(file: string): Promise<boolean> {
  const { BROWSER, DISPLAY, WAYLAND_DISPLAY } = process.env;
  const isMac = process.platform === 'darwin';
  // Without a screen, xdg-open would start a browser in this terminal.
  if (!isMac && !BROWSER && !DISPLAY && !WAYLAND_DISPLAY) return false;
  const opener = execa(isMac ? 'open' : 'xdg-open', [file], {
    detached: true,
    stdio: withoutInherited(['ignore', 'ignore', 'ignore']),
    reject: false,
  });
  const stays = setTimeout(FAILURE_MS_MAX, undefined, { ref: false }).then(() => opener.unref());
  return !(await Promise.race([opener, stays]))?.failed;
}
