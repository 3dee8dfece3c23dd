/** The commands by task, and examples to start with: the content of `conclave --help`. */

export interface CommandGroup {
  readonly title: string;
  /** Commands and topics, in the order in which they are listed. A topic includes its subcommands. */
  readonly names: readonly string[];
}

export const COMMAND_GROUPS: readonly CommandGroup[] = [
  { title: 'Start here', names: ['demo', 'up', 'dev', 'repl'] },
  {
    title: 'Clusters and settings',
    names: [
      'init',
      'trust',
      'status',
      'wait',
      'ls',
      'env',
      'doctor',
      'recover',
      'upgrade',
      'down',
      'attach',
      'detach',
      'config',
      'autocomplete',
    ],
  },
  {
    title: 'Keys and locks',
    names: [
      'put',
      'get',
      'edit',
      'del',
      'incr',
      'scan',
      'exec',
      'watch',
      'revisions',
      'diff',
      'rewind',
      'lock',
      'locks',
      'elect',
      'import',
      'export',
      'reset',
      'backup',
      'restore',
      'move',
      'snapshot',
    ],
  },
  {
    title: 'Break and observe',
    names: ['node', 'leader', 'fault', 'dash', 'monitor', 'events', 'logs', 'trace'],
  },
  {
    title: 'Learn and test',
    names: ['play', 'explore', 'run', 'torture', 'bench', 'compare', 'ring', 'sim', 'check'],
  },
];

/** These neighbours share a line, so that the page fits on one screen. */
export const SHARED_LINES: readonly (readonly [names: readonly string[], summary: string])[] = [
  [['init', 'trust'], 'Give each checkout its own cluster, or trust its file.'],
  [['attach', 'detach'], 'Use an etcd cluster that is already running, or forget it.'],
  [['put', 'get', 'del'], 'Set, print or delete keys.'],
  [['revisions', 'diff', 'rewind'], 'See what has changed, or go back.'],
  [['lock', 'locks'], 'Run a command while holding a lock, or list and break locks.'],
  [['import', 'export'], 'Load or write a file of Redis commands.'],
  [['backup', 'restore'], 'Save all keys to a file, or create a cluster from one.'],
  [['monitor', 'events', 'logs'], "Follow an application's commands, events or logs."],
];

export const EXAMPLES: readonly string[] = ['conclave up --nodes 5', 'conclave node kill leader'];
