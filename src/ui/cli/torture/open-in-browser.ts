/** Opens a file in the user's browser. The package `open` has no option for the descriptors that the browser inherits. */

import { closeSync, openSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { execa } from 'execa';
import { leakedDescriptors } from '../../../base/process/inherited-descriptors.js';

/** Some openers stay until the browser is closed. */
const FAILURE_MS_MAX = 2000;

/** Returns false if there is no browser. */
export async function openInBrowser(file: string): Promise<boolean> {
  const { BROWSER, DISPLAY, WAYLAND_DISPLAY } = process.env;
  const isMac = process.platform === 'darwin';
  // Without a screen, xdg-open would start a browser in this terminal.
  if (!isMac && !BROWSER && !DISPLAY && !WAYLAND_DISPLAY) return false;
  // A browser would keep the locks and pipes of the calling script open, so each is replaced by /dev/null.
  const leaked = leakedDescriptors();
  const nothing = openSync('/dev/null', 'r');
  const stdio = Array.from({ length: Math.max(2, ...leaked) + 1 }, (_, at) =>
    leaked.includes(at) ? nothing : 'ignore',
  );
  const opener = execa(isMac ? 'open' : 'xdg-open', [file], {
    detached: true,
    stdio: stdio as ['ignore', 'ignore', 'ignore'],
    reject: false,
  });
  closeSync(nothing);
  const stays = setTimeout(FAILURE_MS_MAX, undefined, { ref: false }).then(() =>
    opener.nodeChildProcess.unref(),
  );
  return !(await Promise.race([opener, stays]))?.failed;
}
