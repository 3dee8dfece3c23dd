/** Which of the URLs that members advertise a gateway may try. */

const THIS_MACHINE = /^(localhost|127\.[\d.]+|0\.0\.0\.0|\[::1?\])$/;

/** It never gives up TLS, and does not mistake the loopback address of a remote member for its own. */
export function mayTry(url: string, given: readonly string[]): boolean {
  if (!/^https?:\/\//.test(url) || !URL.canParse(url)) return false;
  return (isSecure(url) || !given.some(isSecure)) && (!isHere(url) || given.some(isHere));
}

export function isSecure(url: string): boolean {
  return url.startsWith('https:');
}

function isHere(url: string): boolean {
  return THIS_MACHINE.test(new URL(url).hostname);
}
