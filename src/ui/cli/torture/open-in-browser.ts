/** Opens a file in the user's browser. */
import { spawn } from 'node:child_process';

/** Some openers stay until the browser is closed. */
const FAILURE_MS_MAX = 2000;

/** Returns false if there is no browser. */
export async function openInBrowser(file: string): Promise<boolean> {
  const { BROWSER, DISPLAY, WAYLAND_DISPLAY } = process.env;
  const isMac = process.platform === 'darwin';
  // Without a screen, xdg-open would start a browser in this terminal.
  if (!isMac && !BROWSER && !DISPLAY && !WAYLAND_DISPLAY) return false;
  const opener = spawn(isMac ? 'open' : 'xdg-open', [file], { detached: true, stdio: 'ignore' });
  opener.unref();
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, FAILURE_MS_MAX, true);
    const end = (isOpen: boolean): void => {
      clearTimeout(timer);
      resolve(isOpen);
    };
    opener.on('error', () => end(false));
    opener.on('exit', (code) => end(code === 0));
  });
}
