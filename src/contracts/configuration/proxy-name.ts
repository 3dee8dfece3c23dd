/** The names of proxies. A proxy can be added and replaced while the other nodes run, so those know it only by its name. */

/** A number follows it, which is higher for each new proxy of a cluster. */
export const PROXY_LETTER = 'p';

const PROXY_NAME = new RegExp(`^${PROXY_LETTER}\\d+$`);

export function isProxyName(name: string): boolean {
  return PROXY_NAME.test(name);
}
