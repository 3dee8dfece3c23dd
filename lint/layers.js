/** The layers of the source, their modules, and the imports that are forbidden although they lead downward. */

/** A pure module is handed time, randomness and I/O, so that nodes, the simulator and a replay run the same code. */
const PURE = { isPure: true, packages: [] };
const pureWith = (...packages) => ({ isPure: true, packages });
const NODE = { isPure: false, packages: ['node:*'] };
const nodeWith = (...packages) => ({ isPure: false, packages: ['node:*', ...packages] });

/**
 * From the bottom up. A module is the folder `src/LAYER/MODULE`. It may import the packages named here, and modules of its own
 * layer or a lower one. `commands/` is above all layers.
 */
const LAYERS = {
  base: {
    progress: PURE,
    host: PURE,
    bytes: pureWith('node:crypto'),
    resp: PURE,
    errors: PURE,
    text: pureWith('node:buffer', 'node:module', 'string-width'),
    random: PURE,
    input: nodeWith('valibot'),
    system: NODE,
    process: nodeWith('execa'),
    output: NODE,
  },
  protocols: { consensus: PURE, raft: PURE, paxos: PURE, ring: PURE },
  contracts: {
    versions: PURE,
    faults: PURE,
    journal: NODE,
    liveness: NODE,
    draining: PURE,
    recording: PURE,
    report: PURE,
    trace: PURE,
    archive: PURE,
    past: PURE,
    configuration: PURE,
    settings: PURE,
    shards: PURE,
    etcd: pureWith('protobufjs'),
  },
  server: {
    store: PURE,
    scripting: NODE,
    wal: NODE,
    replica: PURE,
    past: NODE,
    etcd: nodeWith('@grpc/grpc-js'),
    redis: pureWith('node:crypto', 'node:net'),
    peers: NODE,
    node: nodeWith('pino', 'valibot'),
    library: PURE,
  },
  cluster: {
    api: PURE,
    settings: NODE,
    discovery: nodeWith('dotenv', 'jsonc-parser', 'yaml'),
    client: PURE,
    local: nodeWith('conf', 'valibot'),
    endpoint: PURE,
    'endpoint/process': NODE,
    schedule: NODE,
    transfer: nodeWith('ioredis'),
    library: NODE,
  },
  verify: {
    check: pureWith('valibot'),
    workload: PURE,
    'workload/clients': NODE,
    sim: PURE,
    'sim/campaigns': NODE,
    torture: nodeWith('valibot'),
    bench: nodeWith('execa', 'hdr-histogram-js'),
    compare: NODE,
    chaos: NODE,
    explore: nodeWith('@babel/parser', '@babel/types', 'magic-string', 'valibot'),
    lab: NODE,
    'lab/reader': PURE,
    'lab/rules': PURE,
  },
  ui: {
    terminal: nodeWith('execa'),
    values: nodeWith('@msgpack/msgpack'),
    ring: NODE,
    cli: nodeWith('@oclif/core', 'diff', 'execa', 'jsonc-parser', 'valibot', 'xmlbuilder'),
    repl: NODE,
    dashboard: nodeWith('ink', 'react'),
    learn: nodeWith('ink', 'react'),
  },
};

/** By folder, such as `server/store`. A module of a higher layer has a higher level. */
export const MODULES = new Map([
  ...Object.entries(LAYERS).flatMap(([layer, modules], level) =>
    Object.entries(modules).map(([name, module]) => [`${layer}/${name}`, { ...module, level }]),
  ),
  ['commands', { ...nodeWith('@oclif/core'), level: Object.keys(LAYERS).length }],
]);

/** Pure modules may import these, because they do their I/O through a file system that the caller hands in. */
export const INJECTED_IO = ['server/wal'];

const CONSENSUS = ['protocols/consensus', 'protocols/raft', 'protocols/paxos'];

/** No layer, module or folder in `from` imports one in `to`, apart from the modules in `except`. */
export const BARRIERS = [
  {
    from: ['protocols'],
    to: ['protocols/raft', 'protocols/paxos'],
    reason: 'the protocols do not know each other',
  },
  {
    from: ['server/replica/services'],
    to: ['server/replica/engines'],
    reason: 'a service knows only the interface Engine',
  },
  {
    from: ['server/replica/engines/raft', 'server/replica/engines/shards'],
    to: ['server/replica/engines/paxos'],
    reason: 'what engines have in common belongs in server/replica/shared',
  },
  {
    from: ['server/redis'],
    to: ['server/replica/engines'],
    reason: 'the front end knows only the interface Engine',
  },
  {
    from: ['server/peers'],
    to: ['server/redis'],
    reason: 'the transport carries messages, and knows no clients',
  },
  { from: ['verify/check'], to: CONSENSUS, reason: 'the checker must not share a bug with a protocol' },
  {
    from: ['cluster', 'verify'],
    to: ['server/node', 'server/peers', 'server/etcd', 'server/past'],
    reason: 'a node is spawned, never imported',
  },
  {
    from: ['cluster'],
    to: ['server/redis', 'server/replica', 'server/store', 'protocols/raft', 'protocols/paxos'],
    reason: 'this layer sees nodes from outside',
  },
  {
    from: ['ui', 'commands'],
    to: ['server', 'protocols/raft', 'protocols/paxos'],
    reason: 'the user interface knows nodes only by their reports',
  },
  {
    from: ['cluster/schedule', 'cluster/transfer', 'verify', 'ui', 'commands'],
    to: ['cluster/client', 'cluster/endpoint'],
    // The simulator runs the shipped code on its own hosts.
    except: ['verify/sim'],
    reason: 'tools reach a cluster through cluster/api',
  },
  {
    from: [
      'cluster/schedule',
      'cluster/transfer',
      'verify',
      'ui/repl',
      'ui/dashboard',
      'ui/learn',
      'commands',
    ],
    to: ['cluster/local'],
    reason: 'only the context of a command chooses the implementation of cluster/api',
  },
  {
    from: ['cluster/api'],
    to: ['cluster/client', 'cluster/endpoint'],
    reason: 'an interface does not know its implementation',
  },
  {
    from: ['cluster/discovery'],
    to: ['cluster/client', 'cluster/local', 'cluster/transfer'],
    reason: 'discovery never connects to a server',
  },
  { from: ['commands'], to: ['verify/sim'], reason: 'a command only parses flags and prints' },
];

/** Other modules may import only these files of a module. */
export const FACES = { 'cluster/local': ['local-clusters.ts', 'for-endpoint.ts'] };

/**
 * The lowest folders within a folder of one module, from the bottom up. Within that folder, each imports only itself and those
 * before it. A file may take a place too. If a folder has an order of its own, both orders hold.
 */
export const FOUNDATIONS = {
  'ui/cli': [
    'flags',
    'points',
    'project',
    'command-context.ts',
    'cluster-access.ts',
    'same-cluster.ts',
    'output-file.ts',
    'user-defaults.ts',
    'error-report.ts',
    'familiar-words.ts',
    'surplus-words.ts',
    'familiar-command.ts',
    'base-command.ts',
    'keys',
    'backup',
    'past',
    'clusters',
  ],
  'server/replica': [
    'contract',
    'shared',
    'engines/paxos',
    'engines/raft',
    'engines/shards',
    'engines',
    'services',
  ],
  'verify/sim': [
    'plan.ts',
    'violation.ts',
    'world',
    'workload',
    'connections',
    'faults',
    'checkers',
    'driver',
    'transcript',
    'bugs',
    'scenario/language',
    'scenario/frame.ts',
    'scenario/cluster',
    'scenario',
    'campaigns',
  ],
  'verify/explore': [
    'adapters',
    'exemptions.ts',
    'exploration.ts',
    'key-shaper.ts',
    'requests.ts',
    'suite',
    'record',
    'plan',
    'run',
    'judge',
    'report',
    'estimate.ts',
    'rounds.ts',
    'overlap',
    'explorer.ts',
  ],
  'cluster/local': [
    'machine.ts',
    'registry',
    'settings',
    'processes',
    'ports',
    'launch',
    'state',
    'endpoint',
    'nodes',
    'members',
    'start',
    'upgrade',
    'lifetime',
    'backend',
    'attached',
    'doctor',
    'real-machine',
    'programs',
    'local-clusters.ts',
    'for-endpoint.ts',
  ],
  'server/etcd': [
    'keys',
    'client',
    'error-replies.ts',
    'expiry',
    'members',
    'reads',
    'receipts',
    'locks',
    'trial.ts',
    'parts',
    'gateways',
    'silence-check.ts',
    'change-watch.ts',
    'watched-messages.ts',
    'turns',
    'writes',
    'etcd-copy.ts',
    'etcd-history.ts',
    'settings.ts',
    'etcd-engine.ts',
    'etcd-replica.ts',
  ],
  'server/node': [
    'process',
    'loop',
    'faults',
    'etcd',
    'client-port.ts',
    'front-end-host.ts',
    'open-replica.ts',
    'runtime.ts',
    'scripting.ts',
    'cluster',
    'node.ts',
    'main.ts',
  ],
  'server/redis': [
    'host.ts',
    'faults',
    'limits',
    'replies',
    'pubsub',
    'monitoring',
    'context',
    'cluster',
    'shards',
    'endpoint',
    'sentinel',
    'descriptions',
    'settings',
    'node-commands',
    'catalog',
    'consumers',
    'requests',
    'interception',
    'connections',
    'stop-serving.ts',
  ],
};
