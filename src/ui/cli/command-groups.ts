/** The commands by task, and examples to start with: the content of `conclave --help`. */

export interface CommandGroup {
  readonly title: string;
  /** Commands and topics, in the order in which they are listed. A topic includes its subcommands. */
  readonly names: readonly string[];
}

export const COMMAND_GROUPS: readonly CommandGroup[] = [
  { title: 'Start here', names: ['demo', 'up', 'repl'] },
  {
    title: 'Cluster',
    names: ['status', 'wait', 'ls', 'env', 'doctor', 'recover', 'upgrade', 'down', 'attach', 'detach'],
  },
  {
    title: 'Data',
    names: ['put', 'get', 'del', 'incr', 'scan', 'watch', 'exec', 'backup', 'restore', 'move', 'snapshot'],
  },
  { title: 'Nodes and faults', names: ['node', 'leader', 'fault'] },
  { title: 'Watch', names: ['dash', 'events', 'logs', 'trace'] },
  {
    title: 'Learn and test',
    names: ['run', 'torture', 'bench', 'compare', 'ring', 'sim', 'check'],
  },
  { title: 'Settings', names: ['config', 'autocomplete'] },
];

export const EXAMPLES: readonly string[] = [
  'conclave up --nodes 5',
  'conclave put greeting hello',
  'conclave node kill leader',
];
