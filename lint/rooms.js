/**
 * Which room may import which. A room is a folder of src (or the folder commands), or one within it that has rules of its own. It
 * imports itself and what stands beside it here, types included. Rooms without packages, or with only valibot, are pure: no Node, no clock, no
 * chance but what they are handed, so that the node, the simulator and a replay run the same code.
 */
export const ROOMS = {
  // The versions of all formats. Every room may import it.
  versions: {},

  // The protocols, and what they share. They never know each other.
  bytes: {},
  consensus: {},
  raft: { rooms: 'consensus' },
  paxos: { rooms: 'consensus' },

  // Data, and what is said about it. The checker knows no protocol, so that it cannot share its faults.
  ring: {},
  resp: { rooms: 'bytes' },
  // The file of a backup, which no engine shapes.
  archive: { rooms: 'bytes resp' },
  store: { rooms: 'archive bytes consensus resp' },
  check: { rooms: 'resp store', packages: 'valibot' },
  trace: { rooms: 'consensus' },
  report: { rooms: 'consensus faults resp' },
  faults: {},

  // A node: the same replica in a process and in the simulator.
  wal: { rooms: 'bytes consensus', files: 'report/engines.ts', packages: 'node:*' },
  replica: { rooms: 'archive bytes consensus raft paxos report resp store trace wal' },
  // A node that keeps its data in an etcd cluster. Only the node process loads it, and only for this engine.
  etcd: {
    rooms: 'archive bytes consensus replica report resp store',
    packages: 'node:* @grpc/grpc-js',
  },
  sim: {
    rooms: 'consensus raft paxos report resp store trace faults wal replica check',
    files: 'terminal/text/text-line.ts terminal/text/text-width.ts terminal/text/tones.ts',
  },
  node: {
    rooms: 'bytes consensus etcd raft paxos report resp store trace faults wal replica',
    files: 'terminal/input/read-failure.ts terminal/input/text-encoding.ts',
    packages: 'node:* pino valibot',
  },

  // Clusters, from outside. A node is spawned and never imported: only the shape of its configuration file is known.
  terminal: { rooms: 'resp', files: 'check/history.ts', packages: 'node:* valibot' },
  // What the tools need of a cluster, and the ways to have it: today processes of this machine.
  backend: {
    rooms: 'faults report resp trace',
    files:
      'consensus/events.ts terminal/input/did-you-mean.ts terminal/input/duration.ts terminal/input/list.ts terminal/input/numbers.ts terminal/input/wrong-value.ts terminal/text/shell-word.ts terminal/user-error.ts',
  },
  client: { rooms: 'backend report resp trace', files: 'consensus/events.ts', packages: 'node:*' },
  'backend/local': {
    rooms: 'backend client faults report resp terminal trace wal',
    files: 'node/configuration.ts node/package-version.ts',
    packages: 'node:* execa conf valibot',
  },
  // One address for a cluster: a process that sees the nodes as any client does.
  endpoint: {
    rooms: 'backend backend/local client resp',
    files: 'terminal/user-error.ts',
    packages: 'node:*',
  },

  // What people see.
  'sim/campaigns': {
    rooms: 'sim check terminal',
    files: 'backend/local/processes/built-file.ts',
    packages: 'node:*',
  },
  // It puts load on servers, and knows only their addresses.
  bench: {
    rooms: 'resp',
    files: 'backend/local/processes/built-file.ts terminal/process/programs.ts terminal/user-error.ts',
    packages: 'node:* hdr-histogram-js',
  },
  // Load, faults and checks together, on a real cluster.
  torture: {
    rooms: 'backend check report resp terminal trace',
    // Its clients send the operations that find bugs in the simulator.
    files: 'sim/random.ts sim/workload.ts backend/local/processes/built-file.ts',
    packages: 'node:* valibot',
  },
  // The script of a page in a browser. It knows only the data that the page contains.
  'torture/timeline/page': { files: 'torture/timeline/picture.ts torture/timeline/time-text.ts' },
  // What programs import: clusters for their tests.
  library: {
    rooms: 'backend report resp terminal',
    files:
      'backend/local/ephemeral-cluster.ts backend/local/registry/temporary-home.ts backend/local/processes/built-file.ts backend/local/processes/own-environment.ts',
    packages: 'node:*',
  },
  cli: {
    rooms: 'archive backend bench check report resp ring sim sim/campaigns terminal torture trace',
    // It makes the one object through which all tools reach their clusters.
    files: 'backend/local/local-clusters.ts backend/local/processes/built-file.ts',
    packages: 'node:* @oclif/core valibot',
  },
  // It runs every command, by the frame that all share; it does not use their text.
  repl: {
    rooms: 'backend report resp terminal trace',
    files:
      'cli/cluster-access.ts cli/command-context.ts cli/command-not-found.ts cli/command-table.ts cli/error-report.ts',
    packages: 'node:*',
  },
  dashboard: {
    rooms: 'backend report resp ring terminal trace',
    files: 'consensus/events.ts faults/node-fault.ts',
    packages: 'node:* ink react',
  },
  commands: {
    rooms: 'backend cli dashboard repl report resp terminal torture trace',
    packages: 'node:* @oclif/core',
  },
};
