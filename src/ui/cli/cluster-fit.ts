/** What help, hints and completion may suggest for a cluster. What does not fit can still be typed, and then gets an error with the reason. */
import { describedCommand } from '../../base/resp/catalog/catalog.js';
import { scopeOf } from '../../base/resp/catalog/command-scope.js';
import type { Backend } from '../../cluster/api/backend.js';
import { ENGINE_NAMES, hasOwnLog, hasPast } from '../../contracts/report/engines.js';
import type { CommandEntry } from './command-entry.js';

/** Null if there is no cluster yet, and then everything fits. */
export type ClusterKind = Pick<Backend, 'engine' | 'sharding' | 'tls' | 'traits' | 'zones'> | null;

type Need = (cluster: NonNullable<ClusterKind>) => boolean;

const FAULTS_OF_OWN_NODES = [
  'clock',
  'delay',
  'drop',
  'duplicate',
  'failing-disk',
  'full-disk',
  'isolate',
  'partition',
  'preset',
  'reorder',
  'slow-disk',
  'throttle',
].map((kind) => `fault ${kind}`);

/** The commands, topics, flags and values that have each need. */
const NEEDS: readonly (readonly [Need, readonly string[]])[] = [
  [hasPast, ['revisions', 'diff', 'rewind', '--as-of']],
  [({ sharding }) => sharding !== null, ['--shard', 'leader:key=', 'followers:key=', 'replicas:key=']],
  [({ tls }) => tls !== undefined, ['fault certificate']],
  [({ traits }) => traits.hasLeader, ['leader', 'followers', 'minority-leader']],
  [({ traits }) => traits.hasSharedLog, ['watch', 'node rebuild', 'converged', 'commit>=']],
  [({ traits }) => hasOwnLog(traits), ['node demote', '--learner']],
  [
    ({ traits }) => traits.hasOwnData,
    ['snapshot', 'node add', 'node promote', 'node remove', 'node replace', ...FAULTS_OF_OWN_NODES],
  ],
];

/** `word` is a command by its whole name, a flag with its dashes, or one of conclave's own values, such as a selector. */
export function fits(word: string, cluster: ClusterKind): boolean {
  return cluster === null || needsOf(word).every((isMet) => isMet(cluster));
}

/** False if the word fits every cluster, so that the caller need not look one up. */
export function hasNeeds(word: string): boolean {
  return needsOf(word).length > 0;
}

function needsOf(word: string): readonly Need[] {
  const [topic = ''] = word.split(' ');
  return NEEDS.flatMap(([need, words]) => (words.includes(word) || words.includes(topic) ? need : []));
}

/** `name` is that of a Redis command. */
export function fitsRedisCommand(name: string, cluster: ClusterKind): boolean {
  const command = describedCommand(name);
  if (cluster === null || command === undefined) return true;
  const engine = ENGINE_NAMES.find((each) => each === name.toLowerCase());
  if (engine !== undefined) return engine === cluster.engine;
  const scope = scopeOf(command);
  return scope === 'own log'
    ? hasOwnLog(cluster.traits)
    : scope !== 'shared log' || cluster.traits.hasSharedLog;
}

/** Hides the flags that do not fit. They stay, because a line that has one must still be parsed. */
export function withFittingFlags(entry: CommandEntry, cluster: ClusterKind): CommandEntry {
  const flags = entry.flags.map((flag) =>
    fits(`--${flag.name}`, cluster) ? flag : { ...flag, isHidden: true },
  );
  return { ...entry, flags };
}
