/** Reads and checks a project's file. It is not trusted, so no path in it may lead out of the project. */

import { realpathSync, statSync } from 'node:fs';
import { isAbsolute, relative, resolve } from 'node:path';
import { type Node, parseTree } from 'jsonc-parser';
import { suggest } from '../../../base/errors/did-you-mean.js';
import { UserError, usageError } from '../../../base/errors/user-error.js';
import { quoted, readFrom, withSource } from '../../../base/errors/wrong-value.js';
import { parseWith } from '../../../base/input/json-file.js';
import { readFailure } from '../../../base/input/read-failure.js';
import { lineAt } from '../../../base/input/text-encoding.js';
import { readUserFile } from '../../../base/input/user-file.js';
import { checkEndpointChoice } from '../../../cluster/api/endpoint.js';
import { PLACEHOLDERS } from '../../../cluster/api/environment.js';
import { PROJECT_BYTES_MAX, type Project } from '../../../cluster/api/settings.js';
import { shardingOf } from '../../../cluster/api/sharding.js';
import { parseSettingValue } from '../../../cluster/settings/read-settings.js';
import type { ClusterSettings, Setting } from '../../../contracts/settings/cluster-settings.js';
import { checkTemplate, checkVariableName } from './project-env.js';
import { PROJECT_KEYS, type ProjectContent, REFUSED_KEYS } from './project-keys.js';

const CODE = 'BAD_PROJECT_FILE';
const EXAMPLE = 'Example: { "nodes": 3, "port": 6379 }';
const PATH_HINT = 'Name a file within the project, relative to its folder.';

/** Throws a usage error that names the line of the first mistake. */
export async function readProject({
  file,
  folder,
}: Project): Promise<ProjectContent & { readonly text: string }> {
  const real = fileWithin(folder, file);
  if (statSync(real).size > PROJECT_BYTES_MAX)
    throw usageError(
      CODE,
      `${file} is longer than ${PROJECT_BYTES_MAX / 1024} KiB.`,
      'Keep only settings in it.',
    );
  const text = readUserFile(real, CODE);
  const at = async <Value>(node: Node | undefined, read: () => Value): Promise<Awaited<Value>> => {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      throw withSource(
        `${file}, line ${lineAt(text, node?.offset ?? 0)}`,
        usageError(CODE, error.message, error.hint),
      );
    }
  };
  const places = new Map<string, Node>();
  const env = new Map<string, string | null>();
  const entries: [string, unknown][] = [];
  for (const { children: [name, value] = [] } of propertiesOf(text, file)) {
    if (name === undefined || value === undefined || name.value === '$schema') continue;
    const key: string = name.value;
    await at(name, () => checkSingle(key, places));
    places.set(key, name);
    if (key === 'env') {
      for (const variable of await at(value, () => variablesOf(value)))
        await at(variable, () => readVariable(variable, env));
      continue;
    }
    const declaration = await at(name, () => declarationOf(key));
    const values: unknown[] = [];
    const isList = declaration.value.type === 'files';
    for (const item of isList && value.type === 'array' ? (value.children ?? []) : [value])
      values.push(await at(item, () => readValue(key, declaration, item, folder)));
    entries.push([key, isList ? values : values[0]]);
  }
  const settings: ClusterSettings = Object.fromEntries(entries);
  await at(places.get('shards') ?? places.get('replicas') ?? places.get('redirects'), () =>
    shardingOf(settings, settings, asKey),
  );
  await at(places.get('standalone') ?? places.get('endpoint'), () =>
    checkEndpointChoice(settings, settings.shards !== undefined, asKey),
  );
  return { settings, env: Object.fromEntries(env), text };
}

/** The line in which the text of a valid file sets `key`. */
export function lineOfKey(text: string, file: string, key: string): number {
  const property = propertiesOf(text, file).find(({ children }) => children?.[0]?.value === key);
  return lineAt(text, property?.offset ?? 0);
}

function propertiesOf(text: string, file: string): readonly Node[] {
  const hint = `Write JSON, with straight double quotes and plain spaces. Comments start with //. ${EXAMPLE}`;
  const options = { allowTrailingComma: true, allowEmptyContent: true };
  const root = parseWith(parseTree, text, { name: file, code: CODE, hint }, options);
  if (root?.type === 'object') return root.children ?? [];
  throw usageError(CODE, `${file} does not contain an object with settings.`, EXAMPLE);
}

function checkSingle(key: string, earlier: ReadonlyMap<string, unknown>): void {
  if (earlier.has(key)) throw usageError(CODE, `"${key}" is set twice.`, 'Remove one of them.');
}

function variablesOf({ children = [], type }: Node): readonly Node[] {
  if (type === 'object') return children;
  throw usageError(
    CODE,
    '"env" must be an object.',
    `Example: "env": { "CELERY_BROKER_URL": "\${REDIS_URL}/1" }`,
  );
}

function readVariable({ children: [name, value] = [] }: Node, env: Map<string, string | null>): void {
  checkVariableName(name?.value);
  checkSingle(name?.value, env);
  if (value?.type === 'null' && PLACEHOLDERS.includes(name?.value)) {
    env.set(name?.value, null);
    return;
  }
  if (typeof (value?.value ?? {}) === 'object') throw usageError(CODE, `${name?.value} must be text.`);
  checkTemplate(String(value?.value));
  env.set(name?.value, String(value?.value));
}

function declarationOf(key: string): Setting {
  const declaration = PROJECT_KEYS.get(key);
  if (declaration !== undefined) return declaration;
  const reason = REFUSED_KEYS.get(key);
  if (reason === undefined)
    throw usageError(CODE, `There is no key ${quoted(key)}.`, suggest(key, [...PROJECT_KEYS.keys(), 'env']));
  throw usageError(
    CODE,
    `This file cannot set "${key}", because ${reason}.`,
    `Remove the key. If you need it, pass --${key} to "conclave up".`,
  );
}

function readValue(key: string, setting: Setting, node: Node, folder: string): unknown {
  const kind = setting.value.type;
  const { type, value } = kind === 'zones' || kind === 'delays' ? asText(node) : node;
  const description = setting.descriptionFor?.file ?? setting.description;
  if (kind === 'switch') {
    if (type === 'boolean') return value;
    throw usageError(CODE, `"${key}" must be true or false.`, `Example: "${key}": true`);
  }
  if (type !== 'string' && type !== 'number')
    throw usageError(
      CODE,
      `"${key}" must be ${'minimum' in setting.value ? 'a number' : 'text'}.`,
      description,
    );
  const text = String(value);
  if (kind === 'file' || kind === 'files') {
    if (isAbsolute(text) || /^~\/|\0/.test(text))
      throw usageError(CODE, `${quoted(text)} is not a relative path.`, PATH_HINT);
    return fileWithin(folder, text);
  }
  try {
    return readFrom(`"${key}"`, text, (one) => parseSettingValue(setting, one));
  } catch (error) {
    throw error instanceof UserError ? usageError(CODE, error.message, error.hint ?? description) : error;
  }
}

/** An array of strings means the same as its items with commas between them. */
function asText(node: Node): Pick<Node, 'type' | 'value'> {
  const { children = [], type } = node;
  const isList = type === 'array' && children.every((item) => item.type === 'string');
  return isList ? { type: 'string', value: children.map(({ value }) => value).join() } : node;
}

/** Returns the real path. Only a regular file is accepted, because reading a pipe or a device might never end. */
function fileWithin(folder: string, path: string): string {
  const isOutside = (target: string): boolean => relative(folder, target).split('/')[0] === '..';
  const refusal = (problem: string): UserError => usageError(CODE, `"${path}" ${problem}.`, PATH_HINT);
  const named = resolve(folder, path);
  if (isOutside(named)) throw refusal('is outside the project');
  try {
    const real = realpathSync.native(named);
    if (isOutside(real)) throw refusal('leads outside the project through a symbolic link');
    if (!statSync(real).isFile()) throw refusal('is not a regular file');
    return real;
  } catch (error) {
    throw readFailure(error, `"${path}"`, CODE, PATH_HINT);
  }
}

function asKey(name: string, value?: boolean | number | string): string {
  return value === undefined ? `"${name}"` : `"${name}": ${JSON.stringify(value)}`;
}
