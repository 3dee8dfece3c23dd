/** Reads and checks the configuration file of a node. */

import { readFileSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import * as v from 'valibot';
import { errorMessage } from '../../../base/errors/user-error.js';
import { isLoopback } from '../../../base/system/loopback.js';
import type { NodeConfiguration } from '../../../contracts/configuration/configuration.js';
import { ENGINE_NAMES } from '../../../contracts/report/engines.js';
import { STORED_SETTINGS } from '../../../contracts/settings/cluster-settings.js';
import { SHARDS_MAX } from '../../../contracts/shards/slots.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import { FatalError } from './fatal-error.js';

/** Each message completes "… must be". */
const text = v.message(v.pipe(v.string(), v.nonEmpty()), 'a non-empty string');
const whole = (least: number): v.GenericSchema<number> =>
  v.message(v.pipe(v.number(), v.safeInteger(), v.minValue(least)), `a whole number of at least ${least}`);

const STORED_TYPES = { boolean: v.boolean(), number: whole(0), string: v.string() };

const MEMBER = v.object({
  id: text,
  host: text,
  clientPort: whole(0),
  peerPort: whole(0),
  zone: v.optional(text),
});
const NODE = v.object({
  version: whole(1),
  ...v.entriesFromList(['clusterName', 'clusterId', 'nodeId', 'dataFolder'], text),
  clusterSecret: v.pipe(text, v.regex(/^[0-9a-f]{64}$/, '64 hexadecimal digits')),
  engine: v.picklist(ENGINE_NAMES, ENGINE_NAMES.map((name) => `"${name}"`).join(' or ')),
  members: v.array(MEMBER),
  founders: v.array(v.string()),
  heartbeatMs: whole(1),
  electionTimeoutMs: whole(1),
  messageDelayMs: whole(0),
  password: v.nullable(text),
  skipsSync: v.optional(v.boolean()),
  ephemeral: v.optional(v.boolean()),
  proxy: v.optional(text),
  ...Object.fromEntries(STORED_SETTINGS.map(({ field, type }) => [field, v.optional(STORED_TYPES[type])])),
  sharding: v.optional(
    v.object({
      shards: v.pipe(whole(1), v.maxValue(SHARDS_MAX)),
      replicas: whole(1),
      redirects: v.boolean(),
    }),
  ),
  ...v.entriesFromList(['firstPlacementAlgorithm', 'revisionOffset'], v.optional(whole(1))),
  limits: v.object(
    v.entriesFromList(
      [
        'connectionsMax',
        'requestBytesMax',
        'pipelineDepthMax',
        'outputBytesMax',
        'inputBytesTotalMax',
        'outputBytesTotalMax',
        'halfRequestMs',
        'requestTimeoutMs',
        'snapshotLogBytes',
      ],
      whole(1),
    ),
  ),
});

const endpoint = v.pipe(text, v.regex(/^(https?|unix):\/\/[^/]+\/?$/, 'a URL such as http://127.0.0.1:2379'));
const GATEWAY = v.object({
  ...NODE.entries,
  etcd: v.object({
    endpoints: v.pipe(v.array(endpoint), v.nonEmpty('a list of URLs')),
    prefix: text,
    prefixOrigin: v.optional(v.picklist(['default', 'given'])),
    ...v.entriesFromList(['caFile', 'certificateFile', 'keyFile', 'user', 'passwordFile'], v.nullable(text)),
    passwordSource: v.optional(text),
  }),
  firstOnPrefix: v.optional(text),
  etcdProgram: v.nullish(text, null),
  formerPorts: v.optional(
    v.object({ members: v.array(v.object({ ...MEMBER.entries, etcdPort: whole(1) })) }),
  ),
  idleMsMax: v.nullish(whole(1), null),
  isStandalone: v.optional(v.literal(true)),
});

/** Throws a `FatalError` that names the file and the invalid field. */
export function readConfiguration(file: string): NodeConfiguration {
  const refuse = (problem: string): FatalError =>
    new FatalError('BAD_CONFIGURATION', `Cannot use the node configuration ${file}: ${problem}.`);
  const fields = parseFile(file, refuse);
  const { version } = fields;
  if (typeof version === 'number' && version > FORMATS.node.version) {
    throw refuse(
      `it has format ${version}, but this version of conclave only supports formats up to ${FORMATS.node.version}`,
    );
  }
  const result = v.safeParse(fields.engine === 'etcd' ? GATEWAY : NODE, fields, {
    message: ({ expected }) => String(expected),
  });
  if (!result.success) {
    const [issue] = result.issues;
    throw refuse(
      `"${v.getDotPath(issue)}" ${issue.input === undefined ? 'is missing' : `must be ${issue.message}`}`,
    );
  }
  const configuration = result.output;
  const names = configuration.members.map((member) => member.id);
  if (new Set(names).size !== names.length) throw refuse('a member is listed twice');
  if (!names.includes(configuration.nodeId)) {
    throw refuse(`the node "${configuration.nodeId}" is not listed in "members"`);
  }
  const { host } = configuration.members.find(({ id }) => id === configuration.nodeId) ?? {};
  if (configuration.password === null && host !== undefined && !isLoopback(host)) {
    throw refuse(
      `the node would listen on ${host}, which other machines can reach, without a password; ` +
        'set one (conclave up --password-file FILE), or use 127.0.0.1',
    );
  }
  if (!isAbsolute(configuration.dataFolder)) throw refuse('"dataFolder" must be an absolute path');
  if (configuration.electionTimeoutMs < 2 * configuration.heartbeatMs) {
    throw refuse('"electionTimeoutMs" must be at least twice "heartbeatMs"');
  }
  return configuration;
}

function parseFile(file: string, refuse: (problem: string) => FatalError): Record<string, unknown> {
  try {
    const parsed: unknown = JSON.parse(readFileSync(file, 'utf8'));
    if (typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed)) return { ...parsed };
  } catch (error) {
    throw refuse(errorMessage(error));
  }
  throw refuse('it is not a JSON object');
}
