/** The keys of a project's file, and their JSON Schema. */
import { PLACEHOLDERS, type VariableTemplates } from '../../../cluster/api/environment.js';
import { PROJECT_FILE, type Project } from '../../../cluster/api/settings.js';
import {
  type ClusterSettings,
  type Setting,
  settingsFor,
  type ValueType,
} from '../../../contracts/settings/cluster-settings.js';
import { VARIABLE_NAME } from './project-env.js';

export const SCHEMA_FILE = 'conclave.schema.json';
const VALUE_TYPES = ['string', 'number', 'boolean'];

export interface ProjectContent {
  /** Paths are absolute and real, and lead to files within the project. */
  readonly settings: ClusterSettings;
  readonly env: VariableTemplates;
}

/** Its content lacks what needs trust and has none. */
export interface DescribedProject extends Project, ProjectContent {
  /** The variables that were left out, and `"bind"` if that was. */
  readonly leftOut: readonly string[];
}

/** The flags that the file cannot set, each with the reason. It comes with a clone, so it is not trusted. */
export const REFUSED_KEYS: ReadonlyMap<string, string> = new Map([
  ['cluster', 'each checkout has a cluster of its own'],
  ...settingsFor('up').flatMap(([name, { notFor }]) => (notFor?.file ? [[name, notFor.file] as const] : [])),
  ...['wait', 'rollback', 'dry-run', 'timeout', 'json'].map(
    (key) => [key, 'it describes one command, and not the cluster'] as const,
  ),
]);

export const PROJECT_KEYS: ReadonlyMap<string, Setting> = new Map(settingsFor('file'));

/** The content of `SCHEMA_FILE`. Editors learn from the two `allow` fields that the file is JSON with comments. */
export function projectSchema(): object {
  const properties = [...PROJECT_KEYS].map(([key, { description, descriptionFor, value }]) => [
    key,
    { description: descriptionFor?.file ?? description, ...valueSchema(value) },
  ]);
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: PROJECT_FILE,
    description: 'The cluster of each checkout. Paths must lead to files within the project.',
    allowComments: true,
    allowTrailingCommas: true,
    type: 'object',
    additionalProperties: false,
    properties: {
      $schema: { type: 'string' },
      ...Object.fromEntries(properties),
      env: {
        description:
          'The variables in which your application expects its Redis. A value may contain the placeholders REDIS_URL, REDIS_HOST, REDIS_PORT and REDIS_PASSWORD, each in braces after a dollar sign. One of these four variables is not set if its value is null. For a cluster client, the placeholders CONCLAVE_NODES and CONCLAVE_NODE_URLS list all nodes. With TLS, REDIS_CA_FILE names the authority.',
        type: 'object',
        propertyNames: { pattern: VARIABLE_NAME },
        properties: Object.fromEntries(
          PLACEHOLDERS.map((name) => [name, { type: [...VALUE_TYPES, 'null'] }]),
        ),
        additionalProperties: { type: VALUE_TYPES },
      },
    },
  };
}

function valueSchema(value: ValueType): object {
  const text = { type: 'string' };
  if (value.type === 'switch') return { type: 'boolean' };
  if (value.type === 'choice') return { enum: value.choices };
  const list = [{ type: 'array', items: text }, text];
  if (value.type === 'files' || value.type === 'zones') return { anyOf: list };
  if (value.type === 'delays') return { anyOf: [...list, { type: 'integer' }] };
  if (value.type === 'text') return { ...text, pattern: value.pattern };
  if (value.type === 'size') return { type: ['integer', 'string'] };
  if (!('minimum' in value)) return text;
  return { ...value, type: value.type === 'milliseconds' ? ['integer', 'string'] : 'integer' };
}
