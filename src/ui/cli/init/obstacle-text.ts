/** The notes of `init` on what conclave cannot replace. */
import { pagePath } from '../../../base/system/page-path.js';
import { listed } from '../../../base/text/count.js';
import { visible } from '../../../base/text/printable.js';
import type { Obstacle, ObstacleKind } from '../../../cluster/discovery/obstacles.js';

const BY_HAND = 'If it leads to a local Redis, add an entry to "env" yourself.';

const TEXTS: Readonly<Record<ObstacleKind, readonly [fact: string, advice: string]>> = {
  modules: [
    'conclave has no modules, so commands such as JSON.SET and FT.SEARCH fail.',
    'If your application sends one, "conclave dev" names it.',
  ],
  eviction: [
    'conclave never evicts keys. When its memory is full, writes fail.',
    'Give cached keys a time to live. To try an eviction: conclave fault evict',
  ],
  http: [
    "conclave does not serve Upstash's HTTP API.",
    'Such a client keeps using its present server, also in tests.\n  To use the cluster, connect to REDIS_URL with a client such as ioredis.',
  ],
  socket: [
    'conclave does not listen on a Unix socket.',
    'To use the cluster, let your application connect to REDIS_URL instead.',
  ],
  user: [
    'conclave has only the user "default", who may do everything.',
    'A URL that conclave sets works. Set a separate user name to "default".',
  ],
  encrypted: ['"init" cannot read a value that is encrypted or kept in a vault.', BY_HAND],
  computed: ['"init" cannot read a value that a command computes.', BY_HAND],
};

/** One note for each kind; empty if there is none. */
export function formatObstacles(obstacles: readonly Obstacle[]): string {
  const notes = Object.entries(TEXTS).flatMap(([kind, [fact, advice]]) => {
    const places = obstacles.filter((one) => one.kind === kind).map(describePlace);
    return places.length === 0 ? [] : `Note: ${fact}\n  This concerns ${listed(places)}.\n  ${advice}\n`;
  });
  return notes.length === 0
    ? ''
    : `${notes.join('')}See: ${pagePath('docs/reference/project-discovery.md')}\n\n`;
}

function describePlace(obstacle: Obstacle): string {
  if ('package' in obstacle) return visible(`${obstacle.package} in ${obstacle.file}`);
  return visible(
    'service' in obstacle
      ? `the service ${obstacle.service} in ${obstacle.file}`
      : `${obstacle.variable} in ${obstacle.file}:${obstacle.line}`,
  );
}
