/** The keys of a project's file, and their JSON Schema. */
import { PROJECT_FILE, type Project } from '../../../cluster/api/settings.js';
import {
  type ClusterSettings,
  type Setting,
  settingsFor,
  type ValueType,
} from '../../../contracts/settings/cluster-settings.js';

export const SCHEMA_FILE = 'conclave.schema.json';

export interface DescribedProject extends Project {
  /** Paths are absolute and real, and lead to files within the project. */
  readonly settings: ClusterSettings;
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
    description:
      'The cluster of each checkout. Paths must lead to files within the project, and "bind" must be a loopback address.',
    allowComments: true,
    allowTrailingCommas: true,
    type: 'object',
    additionalProperties: false,
    properties: { $schema: { type: 'string' }, ...Object.fromEntries(properties) },
  };
}

function valueSchema(value: ValueType): object {
  const text = { type: 'string' };
  if (value.type === 'switch') return { type: 'boolean' };
  if (value.type === 'choice') return { enum: value.choices };
  if (value.type === 'files') return { anyOf: [{ type: 'array', items: text }, text] };
  if (value.type === 'size') return { type: ['integer', 'string'] };
  if (!('minimum' in value)) return text;
  return { ...value, type: value.type === 'milliseconds' ? ['integer', 'string'] : 'integer' };
}
