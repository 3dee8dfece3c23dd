/** The sources of the programs that conclave starts beside its commands. The build bundles them, and `test:changed` follows them. */

/** These share no file with the commands, since oclif loads a dependency. */
export const WORKERS = {
  // Watchdogs that outlive an upgrade start these two by their names.
  'remove-ephemeral': 'src/cluster/local/programs/remove-temporary.ts',
  'leave-cluster': 'src/cluster/local/programs/leave-cluster.ts',
  'library-worker': 'src/cluster/library/worker.ts',
  'bench-worker': 'src/verify/bench/load/worker.ts',
  'bench-answering-server': 'src/verify/bench/answering/server.ts',
  complete: 'src/ui/cli/completion/main.ts',
};

/** It has most of a node, as the commands that play scenarios do. So it shares their files, but none that loads oclif. */
export const SIMULATOR = { 'simulation-worker': 'src/verify/sim/campaigns/worker.ts' };

export const HELPERS = {
  'program-thread': 'src/base/process/program-thread.ts',
  'guard-process': 'src/base/process/guard-process.ts',
};

export const SERVERS = {
  main: 'src/server/node/main.ts',
  'endpoint-main': 'src/cluster/endpoint/process/main.ts',
  past: 'src/server/past/process/main.ts',
};

/** Only a process that issues a certificate loads it. */
export const SIGNING = { signing: 'src/door/tls/signing.ts' };

/** By the name of the built file, without its ending. */
export const PROGRAMS = { ...WORKERS, ...SIMULATOR, ...HELPERS, ...SERVERS, ...SIGNING };

/** By the name of a folder in dist that is used as a whole. */
export const SOURCES_BY_FOLDER = {
  adapters: 'src/verify/explore/adapters',
  'shell-scripts': 'src/ui/cli/completion/scripts',
  slides: 'src/ui/learn/play/page/browser',
  'task-runners': 'src/verify/chaos/task-runners',
  timeline: 'src/verify/torture/timeline/page',
};
