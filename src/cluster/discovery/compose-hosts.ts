/** The names by which the services of a Compose project reach each other. They are in lower case, because DNS ignores the case. */
import type { ServiceKey } from './compose-file.js';

export type Texts = (...keys: ServiceKey[]) => readonly string[];

/** The names that only this service knows, each with the host that it stands for. */
export function aliasesOf(texts: Texts): ReadonlyMap<string, string> {
  const pairs = (...keys: ServiceKey[]): readonly (readonly [string, string])[] =>
    texts(...keys).flatMap((text) => {
      const [, first, second] = /^([^:=]+)[:=](.+)$/.exec(text.toLowerCase()) ?? [];
      return first === undefined || second === undefined ? [] : [[first, second] as const];
    });
  return new Map([
    ...pairs('links', 'external_links').map(([host, alias]) => [alias, host] as const),
    ...pairs('extra_hosts').flatMap(([alias, host]) =>
      host === 'host-gateway' ? [[alias, 'localhost'] as const] : [],
    ),
  ]);
}

/** For each service, its own names and those that other services give it. */
export function hostsOf(services: ReadonlyMap<string, Texts>): ReadonlyMap<string, readonly string[]> {
  const hosts = new Map<string, string[]>();
  for (const [name, texts] of services) {
    const sharedNetwork = texts('network_mode').flatMap((mode) => mode.split(':').slice(1));
    const own = [name, ...texts('container_name', 'hostname', 'networks'), ...sharedNetwork];
    hosts.set(
      name.toLowerCase(),
      own.map((host) => host.toLowerCase()),
    );
  }
  for (const texts of services.values())
    for (const [alias, host] of aliasesOf(texts)) if (!hosts.has(alias)) hosts.get(host)?.push(alias);
  return hosts;
}

/** Whether Compose could have given this name to a container of the service, as in `shop-redis-1`. */
export function isContainerOf(service: string, host: string): boolean {
  const stem = /^(.+)[_-]\d+$/.exec(host)?.[1] ?? '';
  return ['-', '_'].some((separator) => stem.endsWith(separator + service.toLowerCase()));
}
