/** The keys of a project's file and their JSON Schema, both made from the flags of `up`. */
import { PROJECT_FILE, type Project } from '../../../cluster/api/settings.js';
import { type CreationFlags, creationFlags } from '../clusters/creation-flags.js';
import type { SourceFlag } from '../flags/flag-source.js';
import { dataFlag, type ValueKind } from '../flags/value-flags.js';

export const SCHEMA_FILE = 'conclave.schema.json';

/** The values are parsed like those of the flags. Paths are absolute and real, and lead to files within the project. */
export type ProjectSettings = Omit<CreationFlags, 'ephemeral' | 'etcd-binary'> & {
  readonly data?: readonly string[] | undefined;
};

export interface DescribedProject extends Project {
  readonly settings: ProjectSettings;
}

/** The part of a flag's declaration that a key needs. */
export interface KeyDeclaration extends ValueKind {
  readonly type: 'boolean' | 'option';
  readonly description?: string;
  readonly options?: readonly string[];
  readonly multiple?: boolean;
  parse(text: unknown, command: { argv: string[] }, flag: SourceFlag): Promise<unknown>;
}

/** The flags that the file cannot set, each with the reason. It comes with a clone, so it is not trusted. */
export const REFUSED_KEYS: ReadonlyMap<string, string> = new Map([
  ['cluster', 'each checkout has a cluster of its own'],
  ['etcd-binary', 'a project must not choose a program to run'],
  ['ephemeral', '"down" would then delete data without asking'],
  ...['wait', 'rollback', 'timeout', 'json'].map(
    (key) => [key, 'it describes one command, and not the cluster'] as const,
  ),
]);

export const PROJECT_KEYS: ReadonlyMap<string, KeyDeclaration> = new Map(
  Object.entries<KeyDeclaration>({ ...creationFlags, data: dataFlag }).filter(
    ([key]) => !REFUSED_KEYS.has(key),
  ),
);

/** The content of `SCHEMA_FILE`. Editors learn from the two `allow` fields that the file is JSON with comments. */
export function projectSchema(): object {
  const properties = [...PROJECT_KEYS].map(([key, declaration]) => {
    const { multiple } = declaration;
    const description =
      key === 'bind'
        ? 'Add the endpoint, and let it also listen on this loopback address, such as 127.0.0.2.'
        : declaration.description;
    const one = valueSchema(declaration);
    return [key, { description, ...(multiple ? { anyOf: [{ type: 'array', items: one }, one] } : one) }];
  });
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

function valueSchema({ hasUnit, options, range, type }: KeyDeclaration): object {
  if (type === 'boolean') return { type };
  if (options !== undefined) return { enum: options };
  if (hasUnit) return { type: ['integer', 'string'], ...range };
  return range === undefined ? { type: 'string' } : { type: 'integer', ...range };
}
