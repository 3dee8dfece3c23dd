/** Reads and checks the configuration file of a node. */
import { readFileSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { ENGINES, isEngineName } from '../report/engines.js';
import { FORMATS } from '../versions/formats.js';
import type { EtcdAccess, MemberAddress, NodeConfiguration, NodeLimits } from './configuration.js';
import { FatalError } from './fatal-error.js';
import { isLoopback } from './loopback.js';

type Fields = Readonly<Record<string, unknown>>;

const quotedChoices = Object.keys(ENGINES)
  .map((name) => `"${name}"`)
  .join(' or ');

/** Throws a `FatalError` that names the file and the invalid field. */
export function readConfiguration(file: string): NodeConfiguration {
  const refuse = (problem: string): FatalError =>
    new FatalError('BAD_CONFIGURATION', `Cannot use the node configuration ${file}: ${problem}.`);
  const fields = new FieldReader(parseFile(file, refuse), '', refuse);
  const version = fields.number('version', 1);
  if (version !== FORMATS.node.version) {
    throw refuse(
      `it has format ${version}, but this version of conclave only supports format ${FORMATS.node.version}`,
    );
  }
  const configuration = readFields(fields);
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

function parseFile(file: string, refuse: (problem: string) => FatalError): Fields {
  try {
    const parsed: unknown = JSON.parse(readFileSync(file, 'utf8'));
    if (isFields(parsed)) return parsed;
  } catch (error) {
    throw refuse(error instanceof Error ? error.message : String(error));
  }
  throw refuse('it is not a JSON object');
}

function readFields(fields: FieldReader): NodeConfiguration {
  const engine = fields.text('engine');
  if (!isEngineName(engine)) throw fields.refuse(`"engine" must be ${quotedChoices}`);
  const secret = fields.text('clusterSecret');
  if (!/^[0-9a-f]{64}$/.test(secret)) throw fields.refuse('"clusterSecret" must be 64 hexadecimal digits');
  return {
    version: FORMATS.node.version,
    clusterName: fields.text('clusterName'),
    clusterId: fields.text('clusterId'),
    clusterSecret: secret,
    nodeId: fields.text('nodeId'),
    engine,
    members: fields.list('members').map(readMember),
    founders: fields.texts('founders'),
    dataFolder: fields.text('dataFolder'),
    heartbeatMs: fields.number('heartbeatMs', 1),
    electionTimeoutMs: fields.number('electionTimeoutMs', 1),
    messageDelayMs: fields.number('messageDelayMs', 0),
    password: fields.textOrNull('password'),
    dataBytesMax: fields.has('dataBytesMax') ? fields.number('dataBytesMax', 1) : undefined,
    limits: readLimits(fields.object('limits')),
    ...(engine === 'etcd'
      ? {
          etcd: readEtcdAccess(fields.object('etcd')),
          etcdProgram: fields.has('etcdProgram') ? fields.text('etcdProgram') : null,
          idleMsMax: fields.has('idleMsMax') ? fields.number('idleMsMax', 1) : null,
        }
      : {}),
  };
}

function readEtcdAccess(fields: FieldReader): EtcdAccess {
  const endpoints = fields.texts('endpoints');
  if (endpoints.length === 0 || !endpoints.every(isEndpoint)) {
    throw fields.refuse('"etcd.endpoints" must be a list of URLs, such as ["http://127.0.0.1:2379"]');
  }
  return {
    endpoints,
    prefix: fields.text('prefix'),
    caFile: fields.textOrNull('caFile'),
    certificateFile: fields.textOrNull('certificateFile'),
    keyFile: fields.textOrNull('keyFile'),
    user: fields.textOrNull('user'),
    passwordFile: fields.textOrNull('passwordFile'),
  };
}

function isEndpoint(text: string): boolean {
  return /^https?:\/\/[^/]+\/?$/.test(text);
}

function readMember(fields: FieldReader): MemberAddress {
  return {
    id: fields.text('id'),
    host: fields.text('host'),
    clientPort: fields.number('clientPort', 0),
    peerPort: fields.number('peerPort', 0),
  };
}

function readLimits(fields: FieldReader): NodeLimits {
  return {
    connectionsMax: fields.number('connectionsMax', 1),
    requestBytesMax: fields.number('requestBytesMax', 1),
    pipelineDepthMax: fields.number('pipelineDepthMax', 1),
    outputBytesMax: fields.number('outputBytesMax', 1),
    inputBytesTotalMax: fields.number('inputBytesTotalMax', 1),
    outputBytesTotalMax: fields.number('outputBytesTotalMax', 1),
    halfRequestMs: fields.number('halfRequestMs', 1),
    requestTimeoutMs: fields.number('requestTimeoutMs', 1),
    snapshotLogBytes: fields.number('snapshotLogBytes', 1),
  };
}

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Reads the fields of a parsed object. Its errors name the field that is missing or has the wrong type. */
class FieldReader {
  constructor(
    private readonly fields: Fields,
    private readonly path: string,
    readonly refuse: (problem: string) => FatalError,
  ) {}

  /** False if the field is missing or null. */
  has(name: string): boolean {
    return (this.fields[name] ?? null) !== null;
  }

  text(name: string): string {
    const value = this.fields[name];
    if (typeof value === 'string' && value !== '') return value;
    throw this.wrong(name, 'a non-empty string');
  }

  textOrNull(name: string): string | null {
    return this.fields[name] === null ? null : this.text(name);
  }

  /** A whole number of at least `least`. */
  number(name: string, least: number): number {
    const value = this.fields[name];
    if (typeof value === 'number' && Number.isSafeInteger(value) && value >= least) return value;
    throw this.wrong(name, `a whole number of at least ${least}`);
  }

  object(name: string): FieldReader {
    const value = this.fields[name];
    if (isFields(value)) return new FieldReader(value, `${this.path}${name}.`, this.refuse);
    throw this.wrong(name, 'an object');
  }

  list(name: string): readonly FieldReader[] {
    const value = this.fields[name];
    if (!Array.isArray(value)) throw this.wrong(name, 'a list');
    return value.map((item: unknown, position) => {
      if (isFields(item)) return new FieldReader(item, `${this.path}${name}[${position}].`, this.refuse);
      throw this.wrong(`${name}[${position}]`, 'an object');
    });
  }

  texts(name: string): readonly string[] {
    const value = this.fields[name];
    if (Array.isArray(value) && value.every((item) => typeof item === 'string')) return value;
    throw this.wrong(name, 'a list of strings');
  }

  private wrong(name: string, expected: string): FatalError {
    return this.refuse(`"${this.path}${name}" must be ${expected}`);
  }
}
