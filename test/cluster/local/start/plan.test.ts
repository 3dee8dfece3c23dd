/** The plan of a start, for every setting. No node runs here. */
import { describe, expect, test } from 'vitest';
import type { UpRequest } from '../../../../src/cluster/api/clusters.js';
import type { ClusterRecord } from '../../../../src/cluster/local/registry/cluster-record.js';
import type { EndpointSettings } from '../../../../src/cluster/local/registry/endpoint-file.js';
import { describePlan } from '../../../../src/cluster/local/start/describe-plan.js';
import { planStart } from '../../../../src/cluster/local/start/plan.js';
import {
  CLUSTER_SETTINGS,
  type ClusterSettings,
  STORED_SETTINGS,
  settingsFor,
} from '../../../../src/contracts/settings/cluster-settings.js';
import { clusterRecord } from '../cluster-record.js';

const IDS = ['n1', 'n2', 'n3'];
const MEMBERS = IDS.map((id, at) => ({ id, host: '127.0.0.1', clientPort: 7401 + at }));
const SHARDED = { sharding: { shards: 16, replicas: 3, redirects: false } };
/** What the record of a cluster with an endpoint has once the defaults are applied. */
const DEFAULTS = { keepsConnections: true, leaseReads: true, adaptiveHeartbeat: true };
/** The record of the release that had these off by default. */
const UNDECIDED = { keepsConnections: undefined, leaseReads: undefined, adaptiveHeartbeat: undefined };
const CLASSIC = { leaseReads: false, adaptiveHeartbeat: false };
const OWN_PAIR = { 'tls-cert-file': '/crt', 'tls-key-file': '/key' };
const SUMMARY = { folder: '/shop', keys: [], data: [] };

function planOf(
  state: 'new' | 'running' | 'stopped',
  request: Partial<UpRequest>,
  record: Partial<ClusterRecord> = {},
  endpoint: EndpointSettings | null = { port: 7404, standalone: false, bind: undefined },
) {
  const observed = {
    record: state === 'new' ? null : clusterRecord(MEMBERS, { ...DEFAULTS, ...record }),
    endpoint: state === 'new' ? null : endpoint,
    isEndpointRunning: state === 'running',
    down: state === 'stopped' ? IDS : [],
    isStopped: state !== 'running',
  };
  const whole = { name: 'default', settings: {}, wait: true, rollback: true, ...request };
  const plan = planStart(whole, observed);
  return { ...plan, texts: describePlan(whole, observed, plan).steps.map(({ text }) => text) };
}

interface Change {
  readonly settings: ClusterSettings;
  readonly record?: Partial<ClusterRecord>;
  /** A part of the step that applies it, or of the reason against it. */
  readonly says: string;
  readonly changes?: Partial<ClusterRecord>;
  /** The settings that can only change together. */
  readonly together?: readonly string[];
}

/** A setting with a `field` needs no row: its row is made from the table. */
const CHANGES: Record<string, Change> = {
  nodes: { settings: { nodes: 5 }, says: 'it has 3 nodes, not 5' },
  engine: { settings: { engine: 'paxos' }, says: 'it runs raft, not paxos' },
  shards: { settings: { shards: 8 }, record: SHARDED, says: 'it has 16 shards, not 8' },
  replicas: { settings: { shards: 16, replicas: 5 }, record: SHARDED, says: 'have 3 replicas, not 5' },
  redirects: { settings: { shards: 16, redirects: true }, record: SHARDED, says: 'does not redirect' },
  standalone: { settings: { standalone: true }, says: 'Restart the standalone endpoint on port 7404.' },
  port: { settings: { port: 6379 }, says: 'Restart the endpoint on port 6379.' },
  bind: { settings: { bind: '127.0.0.2' }, says: 'Restart the endpoint on port 7404, also at 127.0.0.2.' },
  ephemeral: { settings: { ephemeral: true }, says: 'it is not ephemeral' },
  'base-port': { settings: { 'base-port': 9000 }, says: 'its ports start at 7401, not 9000' },
  heartbeat: {
    settings: { heartbeat: 100 },
    says: 'a heartbeat of 50 ms',
    changes: { heartbeatMs: 100, electionTimeoutMs: 600 },
  },
  'election-timeout': {
    settings: { 'election-timeout': 900 },
    says: 'an election timeout of 300 ms',
    changes: { electionTimeoutMs: 900 },
  },
  tempo: {
    settings: { tempo: 'slow' },
    record: CLASSIC,
    says: 'a heartbeat of 50 ms',
    changes: { messageDelayMs: 500 },
  },
  'password-file': {
    settings: { 'password-file': '/secret' },
    says: 'running with no password',
    changes: { password: 'sesame' },
  },
  ...Object.fromEntries(
    STORED_SETTINGS.map(({ field, name, type }) => {
      const value = { boolean: !CLUSTER_SETTINGS[name].default, number: 2 ** 20, string: 'x' }[type];
      const says = `running with ${type === 'boolean' ? `${name} ${value ? 'off' : 'on'}` : 'another'}`;
      return [name, { settings: { [name]: value }, says, changes: { [field]: value } }];
    }),
  ),
  tls: { settings: { tls: true }, says: 'plain text, and not TLS', changes: { tls: true } },
  'tls-cert-file': {
    settings: OWN_PAIR,
    together: Object.keys(OWN_PAIR),
    record: { tls: true, tlsCertFile: '/old.crt', tlsKeyFile: '/key' },
    says: 'other settings for TLS',
    changes: { tlsCertFile: '/crt' },
  },
  'tls-key-file': {
    settings: OWN_PAIR,
    together: Object.keys(OWN_PAIR),
    record: { tls: true, tlsCertFile: '/crt', tlsKeyFile: '/old.key' },
    says: 'other settings for TLS',
    changes: { tlsKeyFile: '/key' },
  },
  'tls-ca-cert-file': {
    settings: { 'tls-ca-cert-file': '/ca' },
    record: { tls: true },
    says: 'other settings for TLS',
    changes: { tlsCaCertFile: '/ca' },
  },
  'tls-ip-addresses': {
    settings: { 'tls-ip-addresses': false },
    record: { tls: true },
    says: 'other settings for TLS',
    changes: { tlsIpAddresses: false },
  },
  zones: { settings: { zones: 'a,b' }, says: 'it has no zones' },
  'zone-delay': {
    settings: { 'zone-delay': '70ms' },
    record: { zones: 'a,b,c' },
    says: 'running with no delay between its zones',
    changes: { zoneDelay: '70ms', heartbeatMs: 50, electionTimeoutMs: 700 },
  },
  endpoint: {
    settings: { endpoint: false },
    says: 'Remove the endpoint.',
    changes: { hasEndpoint: false, keepsConnections: undefined },
  },
  'keep-connections': {
    settings: { 'keep-connections': false },
    says: 'Change keep-connections.',
    changes: { keepsConnections: false },
  },
};

test('every setting of up is tried here', () => {
  expect([...Object.keys(CHANGES), 'data', 'etcd-binary'].sort()).toEqual(
    settingsFor('up')
      .map(([name]) => name)
      .sort(),
  );
});

describe.each(['running', 'stopped'] as const)('on a %s cluster', (state) => {
  const usual = planOf(state, {}).texts;

  test('no setting means no change', () => {
    expect(usual).toEqual(
      state === 'running' ? [] : ['Start n1, n2, n3.', 'Start the endpoint on port 7404.'],
    );
  });

  test.each(Object.entries(CHANGES))(
    '%s changes when the table says',
    (name, { changes, record, says, settings, together = [name] }) => {
      const when = CLUSTER_SETTINGS[name as keyof ClusterSettings].changes;
      const request = { settings, password: settings['password-file'] && 'sesame' };
      const byFlag = planOf(state, request, record);
      const byFile = planOf(
        state,
        { ...request, project: { summary: SUMMARY, usedKeys: Object.keys(settings) } },
        record,
      );
      if (when === 'at once' || (when === 'restart' && state === 'stopped')) {
        expect(byFlag).toMatchObject({ refused: [], unapplied: [], changes: changes ?? {} });
        expect(byFlag.texts).toContain(when === 'at once' ? says : `Change ${together.join(' and ')}.`);
        expect(byFile).toMatchObject({ ...byFlag, finalChanges: { project: SUMMARY } });
        return;
      }
      const difference = {
        reason: expect.stringContaining(says),
        hint: expect.stringContaining('conclave '),
      };
      expect(byFlag).toMatchObject({ refused: [difference], texts: [] });
      expect(byFile).toMatchObject({ refused: [], unapplied: together.map(() => difference), texts: usual });
      expect(byFile.changes).toEqual({});
    },
  );

  test('the values that it has are no change', () => {
    const settings = {
      nodes: 3,
      engine: 'raft',
      shards: 16,
      replicas: 3,
      tempo: 'normal',
      sync: true,
      'lease-reads': true,
      'base-port': 7401,
    } as const;
    for (const password of ['same', undefined])
      expect(planOf(state, { settings, password }, { ...SHARDED, password: 'same' })).toMatchObject({
        refused: [],
        texts: usual,
        shape: { password: 'same' },
      });
  });

  test('data is loaded only if the first load is unfinished', () => {
    const settings = { data: ['/keys.redis'] };
    const operations = [{ kind: 'load', command: 'conclave up', endpoint: { standalone: true } }] as const;
    expect(planOf(state, { settings }).data).toBeNull();
    expect(planOf(state, { settings }, { operations })).toMatchObject({
      ...settings,
      endpoint: { standalone: true },
    });
    expect(planOf(state, { purpose: 'wake' }, { operations }).data).toBeNull();
  });

  test('only a cluster with etcd takes another program', () => {
    const settings = { 'etcd-binary': '/bin/etcd' };
    expect(planOf(state, { settings }).refused).toMatchObject([{ key: 'etcd-binary' }]);
    expect(planOf(state, { settings }, { engine: 'etcd', etcdProgram: '/old' }).texts).toContain(
      'Change etcd-binary.',
    );
  });
});

describe('background syncs and lease reads', () => {
  const settings = { sync: false, 'lease-reads': true };
  const project = { summary: SUMMARY, usedKeys: Object.keys(settings) };
  const lacking = Object.keys(settings);

  test('a cluster with shards gets them at its next start after a stop', () => {
    const fields = { sync: false, leaseReads: true };
    expect(planOf('new', { settings: { ...settings, shards: 16 } })).toMatchObject({
      ignored: [],
      shape: fields,
    });
    const record = { ...SHARDED, lacking, leaseReads: undefined };
    expect(planOf('stopped', { settings }, record).changes).toEqual(fields);
    expect(planOf('running', { settings }, record).refused.map(({ key }) => key)).toEqual(lacking);
    expect(planOf('running', { settings, project }, record).unapplied.map(({ key }) => key)).toEqual(lacking);
  });

  test('a stopped cluster can give them up again', () => {
    const back = { settings: { sync: true, 'lease-reads': false } };
    const record = { sync: false, leaseReads: true };
    expect(planOf('stopped', back, record).changes).toStrictEqual({ sync: undefined, leaseReads: false });
    expect(planOf('stopped', {}, record).shape).toMatchObject(record);
  });

  test.each([
    [{ engine: 'paxos' }, { ...UNDECIDED, keepsConnections: true, engine: 'paxos' }],
    [{ engine: 'etcd' }, { ...UNDECIDED, keepsConnections: true, engine: 'etcd' }],
  ] as const)('a cluster with %j runs without them, and says so once', (kind, record) => {
    const created = planOf('new', { settings: { ...settings, ...kind } });
    expect(created).toMatchObject({ ignored: lacking, changes: { lacking } });
    expect(created.shape).toEqual(planOf('new', { settings: kind }).shape);
    for (const state of ['running', 'stopped'] as const)
      for (const request of [{ settings }, { settings, project }]) {
        const usual = planOf(state, {}, record);
        const finalChanges = { ...usual.finalChanges, project: request.project?.summary };
        expect(planOf(state, request, record)).toEqual({
          ...usual,
          ignored: lacking,
          changes: { lacking },
          finalChanges: { ...finalChanges, lacking },
        });
        expect(planOf(state, request, { ...record, lacking })).toEqual({ ...usual, finalChanges });
      }
  });

  test('the engine that the cluster has decides, not one that the file asks for in vain', () => {
    const request = {
      settings: { ...settings, engine: 'paxos' },
      project: { ...project, usedKeys: ['engine', ...lacking] },
    } as const;
    expect(planOf('stopped', request, { leaseReads: false })).toMatchObject({
      ignored: [],
      unapplied: [{ key: 'engine' }],
      changes: { sync: false, leaseReads: true },
    });
  });
});

describe('defaults', () => {
  test.each([
    [{}, DEFAULTS],
    [{ shards: 4 }, DEFAULTS],
    [{ engine: 'paxos' }, { keepsConnections: true }],
    [{ engine: 'etcd' }, { keepsConnections: true }],
    [{ tempo: 'slow' }, { keepsConnections: true }],
  ] as const)('a new cluster with %j syncs, and gets what its engine has', (settings, expected) => {
    const { adaptiveHeartbeat, keepsConnections, leaseReads, sync } = planOf('new', { settings }).shape;
    expect({ adaptiveHeartbeat, keepsConnections, leaseReads, sync }).toEqual(expected);
  });

  test('a cluster without an endpoint gets no proxy', () => {
    expect(planOf('new', { settings: { endpoint: false } })).toMatchObject({
      endpoint: { endpoint: false },
      texts: [expect.anything(), 'Start n1, n2, n3.'],
    });
  });

  test('an existing cluster gets them at its next start, except where its user has chosen', () => {
    expect(planOf('stopped', {}, UNDECIDED).changes).toEqual(DEFAULTS);
    expect(planOf('running', {}, UNDECIDED)).toMatchObject({
      refused: [],
      changes: { keepsConnections: true },
    });
    const chosen = { keepsConnections: false, leaseReads: false, adaptiveHeartbeat: false, sync: false };
    expect(planOf('stopped', {}, chosen).changes).toEqual({});
  });

  test('slow motion has classic Raft, and normal tempo the defaults again', () => {
    const slow = planOf('stopped', { settings: { tempo: 'slow' } }).changes;
    expect(slow).toMatchObject({ leaseReads: undefined, adaptiveHeartbeat: undefined });
    expect(planOf('stopped', {}, slow).changes).toEqual({});
    expect(planOf('stopped', { settings: { tempo: 'normal' } }, slow).shape).toMatchObject(DEFAULTS);
  });

  test('a choice is stored although it changes nothing yet', () => {
    const settings = { 'lease-reads': false, 'keep-connections': false };
    expect(planOf('running', { settings }, UNDECIDED)).toMatchObject({
      refused: [],
      changes: { leaseReads: false, keepsConnections: false },
    });
  });

  test('a start that does not wait, or only wakes the cluster, adds no proxy', () => {
    for (const request of [{ wait: false }, { purpose: 'wake' }] as const)
      expect(planOf('stopped', request, UNDECIDED).shape.keepsConnections).toBeUndefined();
  });
});

describe('a key that is removed from the file', () => {
  const project = { summary: SUMMARY, usedKeys: [] };
  const having = (...keys: string[]) => ({ project: { ...SUMMARY, keys } });

  test.each([
    ['sync', { sync: false }, { sync: undefined }],
    ['lease-reads', { leaseReads: false }, { leaseReads: true }],
    ['max-memory', { dataBytesMax: 2 ** 20 }, { dataBytesMax: undefined }],
    ['heartbeat', { heartbeatMs: 100, electionTimeoutMs: 600 }, { heartbeatMs: 50, electionTimeoutMs: 300 }],
  ])('%s gets its default at the next start after a stop', (key, before, after) => {
    const record = { ...before, ...having(key) };
    const running = planOf('running', { project }, record);
    expect(running).toMatchObject({
      unapplied: [{ key, isRemoved: true }],
      finalChanges: { project: { keys: [key] } },
    });
    expect(planOf('stopped', { project }, record)).toMatchObject({
      changes: after,
      finalChanges: { project: { keys: [] } },
    });
  });

  test('keep-connections and the keys of the endpoint get their defaults at once', () => {
    const record = { keepsConnections: false, ...having('keep-connections', 'port') };
    expect(planOf('running', { project }, record)).toMatchObject({
      changes: { keepsConnections: true },
      endpoint: { takesFreePort: true },
    });
  });

  test('a flag wins over the default, and a value that only a flag has set stays', () => {
    const record = { sync: false };
    const flagged = { project, settings: { sync: false } };
    expect(planOf('stopped', flagged, { ...record, ...having('sync') }).shape.sync).toBe(false);
    expect(planOf('stopped', { project }, { ...record, ...having() }).shape.sync).toBe(false);
  });

  test('a default that cannot be applied makes no flag fail, and hides none that differs', () => {
    const record = {
      sharding: { shards: 4, replicas: 2, redirects: false },
      ...having('shards', 'replicas'),
    };
    expect(planOf('stopped', { project, settings: { shards: 4 } }, record).refused).toEqual([]);
    expect(planOf('stopped', { project, settings: { shards: 8 } }, record).refused).toHaveLength(1);
  });

  test('a default that needs another cluster is only named', () => {
    const plan = planOf('stopped', { project }, { ...SHARDED, ...having('shards') });
    expect(plan).toMatchObject({
      refused: [],
      unapplied: [{ key: 'shards', isRemoved: true }],
      shape: SHARDED,
    });
  });
});

test('no plan shows a password', () => {
  const { refused } = planOf('running', { password: 'new' }, { password: 'old' });
  expect(refused).toMatchObject([{ reason: expect.stringContaining('a different password') }]);
  expect(JSON.stringify(refused)).not.toContain('old');
});

test('the advice for other shards keeps the data', () => {
  expect(planOf('running', { settings: { shards: 1 } }).refused).toMatchObject([
    {
      reason: expect.stringContaining('has no shards'),
      hint: expect.stringContaining('conclave move --from default'),
    },
  ]);
});

test('a new cluster is checked against the engine and size of the defaults', () => {
  const { sharding } = planOf('new', { settings: { shards: 4 }, defaults: { nodes: 1 } }).shape;
  expect(sharding).toEqual({ shards: 4, replicas: 3, redirects: false });
  expect(() => planOf('new', { settings: { shards: 4, replicas: 5 } })).toThrow('need 5 nodes');
  expect(() => planOf('new', { settings: { shards: 4 }, defaults: { engine: 'paxos' } })).toThrow(
    'Only a Raft cluster',
  );
  expect(() => planOf('new', { settings: { 'max-memory': 2 ** 20, engine: 'etcd' } })).toThrow(
    'does not apply to etcd',
  );
});

test('dev gives a new cluster its endpoint after the data', () => {
  expect(planOf('new', { purpose: 'dev', settings: { nodes: 1, data: ['/keys.redis'] } }).texts).toEqual([
    'Create the raft cluster "default" with 1 node.',
    'Start n1.',
    'Load /keys.redis.',
    'Add the proxy of the endpoint.',
    'Add the standalone endpoint on a free port.',
  ]);
});

describe('the endpoint', () => {
  const [STANDALONE, OF_CLUSTER] = ['Add the standalone endpoint on', 'Add the endpoint on'];
  const DECLINED = { hasEndpoint: false, keepsConnections: undefined };
  const afterRemoval = (key: string) =>
    [{ project: { summary: SUMMARY, usedKeys: [] } }, { project: { ...SUMMARY, keys: [key] } }] as const;

  test.each([
    [{}, STANDALONE],
    [{ port: 6379 }, STANDALONE],
    [{ 'keep-connections': false }, STANDALONE],
    [{ endpoint: true, standalone: true }, STANDALONE],
    [{ endpoint: true }, OF_CLUSTER],
    [{ standalone: false }, OF_CLUSTER],
    [{ shards: 2 }, OF_CLUSTER],
  ])('of a new cluster with %j', (settings, step) => {
    expect(planOf('new', { settings }).texts.at(-1)).toContain(step);
  });

  test.each(['running', 'stopped'] as const)(
    'comes with its proxy to a %s cluster that has none',
    (state) => {
      const plan = planOf(state, {}, UNDECIDED, null);
      expect([plan.texts.at(-1), plan.changes.keepsConnections]).toEqual([
        `${STANDALONE} a free port.`,
        true,
      ]);
      expect(planOf(state, {}, SHARDED, null).texts.at(-1)).toContain(OF_CLUSTER);
    },
  );

  test.each([{}, { purpose: 'dev' }, { purpose: 'recover' }, { settings: { standalone: false } }] as const)(
    'stays away from a cluster that has declined it, at a start with %j',
    (request) => {
      const { shape, texts } = planOf('stopped', request, DECLINED, null);
      expect([shape.hasEndpoint, shape.keepsConnections, texts]).toEqual([
        false,
        undefined,
        ['Start n1, n2, n3.'],
      ]);
    },
  );

  test.each([{ standalone: true }, { port: 6379 }, { 'keep-connections': true }])(
    'returns with %j',
    (settings) => {
      const { changes, texts } = planOf('stopped', { settings }, DECLINED, null);
      expect(changes).toStrictEqual({ hasEndpoint: undefined, keepsConnections: true });
      expect(texts.at(-1)).toContain(STANDALONE);
    },
  );

  test('stays if a record that was restored from the nodes says otherwise', () => {
    expect(planOf('stopped', {}, DECLINED).texts.at(-1)).toBe('Start the endpoint on port 7404.');
  });

  test('returns when "endpoint": false leaves the file', () => {
    const [request, record] = afterRemoval('endpoint');
    expect(planOf('running', request, { ...record, ...DECLINED }, null).texts.at(-1)).toContain(STANDALONE);
  });

  test.each(['endpoint', 'standalone'])('becomes standalone when "%s" leaves the file', (key) => {
    const [request, record] = afterRemoval(key);
    expect(planOf('running', request, record).texts).toEqual([
      'Restart the standalone endpoint on port 7404.',
    ]);
    expect(planOf('running', request, { ...record, ...SHARDED }).texts).toEqual([]);
  });

  test('is the one that an unfinished load was to add', () => {
    const operations = [{ kind: 'load', command: 'conclave up', endpoint: { endpoint: true } }] as const;
    expect(planOf('stopped', {}, { operations }, null).texts.at(-1)).toContain(OF_CLUSTER);
  });
});

test('a flag opens no endpoint with a password that once came from the project', () => {
  const [settings, record] = [{ bind: '0.0.0.0' }, { password: 'known', hasProjectPassword: true }];
  expect(() => planOf('stopped', { settings }, record)).toThrow('cannot choose its password');
  expect(planOf('stopped', { settings, password: 'mine' }, record).changes).toEqual({
    password: 'mine',
    hasProjectPassword: false,
  });
});

test.each([
  [
    undefined,
    { endpointStep: 'arrange', arrangesProxy: true, changes: {} },
    ['dev', 'hasLostPower', 'isResting'],
  ],
  [
    'dev',
    { endpointStep: 'arrange', changes: { dev: { stopsAfterLast: true } } },
    ['hasLostPower', 'isResting'],
  ],
  [
    'wake',
    { endpointStep: 'resume', arrangesProxy: false, changes: { dev: { stopsAfterLast: true } } },
    ['isResting'],
  ],
] as const)('the purpose %s is all in the plan', (purpose, expected, cleared) => {
  const plan = planOf('stopped', purpose ? { purpose } : {});
  expect(plan).toMatchObject(expected);
  expect(Object.keys(plan.finalChanges).sort()).toEqual(cleared);
});
