/** Fills and reads the clusters that tests rewind. */
import { singleCommand } from '../../../src/server/store/command.js';
import { History } from './histories.js';
import { RewoundCluster } from './rewound-cluster.js';

export const FIRST = { point: { revision: 1 } };

export const clusterOf = (...writes: string[]) => new RewoundCluster(new History().write(...writes));

export function read({ history }: RewoundCluster, text: string, database = 0) {
  return history.store.read(singleCommand(text.split(' '), database), history.nowMs, Math.random);
}

export function strings(cluster: RewoundCluster, database = 0) {
  const keys = read(cluster, 'KEYS *', database) as string[];
  return Object.fromEntries(keys.map((key) => [key, read(cluster, `GET ${key}`, database)]));
}

export const pairs = (count: number, prefix: string) =>
  Array.from({ length: count }, (_, at) => `${prefix}${at} ${'v'.repeat(100)}`).join(' ');
