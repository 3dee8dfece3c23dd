/** The commands by task, and examples to start with: the content of `conclave --help`. */

export interface CommandGroup {
  readonly title: string;
  /** Commands and topics, in the order in which they are listed. A topic includes its subcommands. */
  readonly names: readonly string[];
}

export const COMMAND_GROUPS: readonly CommandGroup[] = [
  { title: 'Start here', names: ['demo', 'up', 'dev', 'repl', 'dash', 'ring'] },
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
      'del',
      'edit',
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
    names: ['node', 'leader', 'fault', 'monitor', 'events', 'logs', 'trace'],
  },
  {
    title: 'Learn and test',
    names: ['play', 'lab', 'explore', 'run', 'torture', 'bench', 'compare', 'sim', 'check'],
  },
];

export const EXAMPLES: readonly string[] = [
  'conclave up --nodes 5',
  'conclave put greeting hello',
  'conclave kill leader',
  'conclave dev -- npm start',
];
