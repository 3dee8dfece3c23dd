import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { raftSettings } from '../../../../src/server/node/open-replica.js';
import { readConfiguration } from '../../../../src/server/node/process/read-configuration.js';

const valid = {
  version: 1,
  clusterName: 'default',
  clusterId: 'c1',
  clusterSecret: 'ab'.repeat(32),
  nodeId: 'n1',
  engine: 'raft',
  members: [{ id: 'n1', host: '127.0.0.1', clientPort: 7401, peerPort: 7501 }],
  founders: ['n1'],
  dataFolder: '/somewhere/data',
  heartbeatMs: 50,
  messageDelayMs: 0,
  electionTimeoutMs: 300,
  password: null,
  limits: {
    connectionsMax: 10,
    requestBytesMax: 10,
    pipelineDepthMax: 10,
    outputBytesMax: 10,
    inputBytesTotalMax: 10,
    outputBytesTotalMax: 10,
    halfRequestMs: 10,
    requestTimeoutMs: 10,
    snapshotLogBytes: 10,
  },
};

describe('the configuration of a node', () => {
  let folder = '';
  let file = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'conclave-configuration-'));
    file = join(folder, 'node.json');
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it('is read exactly as written', () => {
    writeFileSync(file, JSON.stringify(valid));
    expect(readConfiguration(file)).toEqual(valid);
  });

  it('tells a node under Raft whether it is the proxy', () => {
    const isProxy = (proxy: string) => {
      writeFileSync(file, JSON.stringify({ ...valid, proxy }));
      return raftSettings(readConfiguration(file)).isProxy;
    };
    expect([isProxy('n1'), isProxy('p1')]).toEqual([true, false]);
  });

  it.each([
    ['a newer format', { ...valid, version: 8 }, /format 8.*only supports formats up to 7/],
    ['a missing field', { ...valid, clusterId: undefined }, /"clusterId" is missing/],
    ['a number of the wrong type', { ...valid, heartbeatMs: '50' }, /"heartbeatMs" must be a whole number/],
    ['a nested field', { ...valid, members: [{ id: 'n1' }] }, /"members\.0\.host" is missing/],
    [
      'a limit of 0',
      { ...valid, limits: { ...valid.limits, requestBytesMax: 0 } },
      /"limits\.requestBytesMax"/,
    ],
    ['a node that is not a member', { ...valid, nodeId: 'n9' }, /"n9" is not listed in "members"/],
    ['a duplicate member', { ...valid, members: [...valid.members, ...valid.members] }, /listed twice/],
    ['a relative folder', { ...valid, dataFolder: 'data' }, /must be an absolute path/],
    ['a short secret', { ...valid, clusterSecret: 'abc' }, /64 hexadecimal digits/],
    ['a short election timeout', { ...valid, electionTimeoutMs: 60 }, /at least twice "heartbeatMs"/],
    ['an unknown engine', { ...valid, engine: 'zab' }, /"engine" must be "raft"/],
  ])('rejects %s with an error that names it', (_, content, message) => {
    writeFileSync(file, JSON.stringify(content));
    expect(() => readConfiguration(file)).toThrow(message);
    expect(() => readConfiguration(file)).toThrow(file);
  });

  it('rejects an address that other machines can reach if there is no password', () => {
    const open = { ...valid, members: [{ ...valid.members[0], host: '0.0.0.0' }] };
    writeFileSync(file, JSON.stringify(open));
    expect(() => readConfiguration(file)).toThrow(
      expect.objectContaining({
        code: 'BAD_CONFIGURATION',
        message: expect.stringMatching(/0\.0\.0\.0.*without a password.*--password-file/),
      }),
    );
    writeFileSync(file, JSON.stringify({ ...open, password: 'secret' }));
    expect(readConfiguration(file).password).toBe('secret');
  });

  it('rejects a file that is missing or not JSON', () => {
    expect(() => readConfiguration(file)).toThrow(/ENOENT/);
    writeFileSync(file, '{');
    expect(() => readConfiguration(file)).toThrow(/Cannot use/);
    writeFileSync(file, '[]');
    expect(() => readConfiguration(file)).toThrow(/not a JSON object/);
  });
});
