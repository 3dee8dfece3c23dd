/** The pages of the manual with which the help ends. The reference of commands links to the same ones. */

/** For `conclave --help`. */
export const FIRST_PAGES: readonly string[] = ['docs/README.md', 'docs/troubleshooting.md'];

/** A name can have several pages. A subcommand that is not listed has those of its topic. */
export const COMMANDS_BY_PAGE: Readonly<Record<string, readonly string[]>> = {
  'docs/getting-started/install.md': ['autocomplete'],
  'docs/getting-started/first-cluster.md': [
    ...['demo', 'up', 'status', 'wait', 'ls', 'down', 'repl'],
    ...['put', 'get', 'del', 'edit', 'incr', 'scan', 'exec'],
    ...['node', 'node start', 'node stop', 'node restart', 'node kill', 'node pause', 'node resume'],
    'leader',
  ],
  'docs/developing/replace-redis.md': ['init', 'dev'],
  'docs/developing/config-file.md': ['init', 'trust'],
  'docs/developing/redis-clients.md': ['env'],
  'docs/developing/tls.md': ['fault certificate'],
  'docs/developing/launchers.md': ['env'],
  'docs/developing/seed-data.md': ['import', 'export', 'reset'],
  'docs/developing/inspect.md': ['monitor'],
  'docs/developing/history-and-undo.md': ['revisions', 'diff', 'rewind', 'snapshot'],
  'docs/developing/locks.md': ['lock', 'locks', 'elect'],
  'docs/developing/watch.md': ['watch'],
  'docs/testing/run-tests.md': ['run'],
  'docs/testing/explore.md': ['explore'],
  'docs/testing/inject-faults.md': ['fault'],
  'docs/testing/check-histories.md': ['check'],
  'docs/operating/set-up.md': ['up'],
  'docs/operating/add-and-remove-nodes.md': [
    'node',
    'node add',
    'node remove',
    'node promote',
    'node demote',
  ],
  'docs/operating/restart.md': ['node restart'],
  'docs/operating/backup.md': ['backup', 'restore'],
  'docs/operating/migrate.md': ['move'],
  'docs/operating/repair.md': ['doctor', 'recover', 'node rebuild', 'node replace'],
  'docs/operating/etcd.md': ['attach', 'detach'],
  'docs/operating/upgrading.md': ['upgrade'],
  'docs/learning/play.md': ['play'],
  'docs/learning/lab.md': ['lab'],
  'docs/learning/raft.md': ['trace', 'events'],
  'docs/learning/consistent-hashing.md': ['ring'],
  'docs/learning/scenarios.md': ['play'],
  'docs/reference/commands.md': ['help'],
  'docs/reference/planned-stops.md': ['node stop'],
  'docs/reference/history-format.md': ['check'],
  'docs/reference/settings.md': ['config'],
  'docs/reference/repl.md': ['repl'],
  'docs/reference/dashboard.md': ['dash'],
  'docs/reference/redis-commands.md': ['exec'],
  'docs/reference/cluster-faults.md': ['fault'],
  'docs/reference/command-faults.md': [
    'fault command',
    'fault failover',
    'fault loading',
    'fault evict',
    'fault like',
    'fault migrate',
  ],
  'docs/reference/performance.md': ['bench'],
  'docs/internals/simulator.md': ['sim'],
  'docs/internals/invariants.md': ['sim bugs'],
  'docs/internals/torture.md': ['torture', 'compare'],
  'docs/troubleshooting.md': ['doctor', 'events', 'logs'],
};

/** `id` is that of a command or topic. oclif writes it as `node:kill`, and as `node kill` once it has formatted its help. */
export function pagesOf(id: string): readonly string[] {
  const words = id.split(/[: ]/);
  const pagesWith = (name: string): string[] =>
    Object.entries(COMMANDS_BY_PAGE).flatMap(([page, names]) => (names.includes(name) ? page : []));
  const own = pagesWith(words.join(' '));
  return own.length > 0 ? own : pagesWith(words[0] ?? '');
}
