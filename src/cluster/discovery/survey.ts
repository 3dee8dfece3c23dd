/**
 * Decides which variables of a project get an entry in `env` of its config file, and why the others are left alone. It goes by the
 * definitions from `project-settings.ts`, and never reads the project's source code.
 */

import { dirname } from 'node:path';
import { CA_PLACEHOLDER } from '../api/environment.js';
import { type ClientPackage, findClientPackages } from './client-packages.js';
import { ENTRIES_MAX, INIT_REACH, type Reach } from './limits.js';
import { type Obstacle, obstaclesOf } from './obstacles.js';
import { hasOpenAddress, isPlaceholder } from './placeholders.js';
import {
  type Definition,
  namesLocalRedis,
  type ProjectSettings,
  readProjectSettings,
} from './project-settings.js';
import { type ClusterEvidence, clusterUseOf, sentinelSignFor } from './redis-cluster.js';
import {
  entriesByName,
  isRedisUrl,
  isSetByDev,
  NO_HOST,
  namesAddress,
  type RedisVariable,
  siblingNames,
} from './redis-variables.js';
import { areApart, type ServerUse, serverUses } from './servers.js';
import { authorityVariables, isUnusedTlsExample, type TlsUse, tlsUseOf } from './tls-use.js';
import { withoutDatabase } from './url-path.js';
import { opacityOf, type Variable } from './variables.js';

type Place = Pick<Variable, 'file' | 'line'>;

/** Why a variable is left alone, or what the user should check. `rival` names the variable of another server. */
export type Remark =
  | { readonly kind: 'comment' | 'for-tests' }
  | {
      readonly kind:
        | 'bad-name'
        | 'remote'
        | 'empty'
        | 'commented-out'
        | 'placeholder'
        | 'not-one-server'
        | 'not-redis'
        | 'unused-cluster'
        | 'encrypted'
        | 'computed';
    }
  | { readonly kind: 'in-profile' | 'only-in-profile'; readonly profile: string }
  | { readonly kind: 'local-in-tests' | 'other-path' | 'other-server'; readonly place: Place }
  | {
      readonly kind: 'other-database' | 'other-test-database';
      readonly place: Place;
      readonly database: number;
    }
  | { readonly kind: 'database-dropped'; readonly database: number }
  | {
      readonly kind: 'open-references' | 'options-dropped' | 'unknown-options';
      readonly names: readonly string[];
    }
  | { readonly kind: 'second-server' | 'sentinel'; readonly rival: string }
  | { readonly kind: 'guessed-port'; readonly hostVariable: string };

export interface Finding {
  readonly name: string;
  /** Null if the variable is left alone. */
  readonly template: string | null;
  readonly file: string;
  readonly line: number;
  readonly remarks: readonly Remark[];
}

export interface Survey {
  readonly findings: readonly Finding[];
  /** Entries of `env` for the variables that no file gives an address. Setting one may turn a feature on, so the user decides. */
  readonly suggestions: Readonly<Record<string, string>>;
  /** Also those of the servers that are left alone. */
  readonly uses: readonly ServerUse[];
  /** Null unless the project uses Redis Cluster. */
  readonly cluster: ClusterEvidence | null;
  /** What a Redis service has on its command line. */
  readonly keyspaceEvents: { readonly value: string; readonly file: string } | null;
  /** Null if nothing in the project speaks of TLS for the Redis that the cluster replaces. */
  readonly tls: TlsUse | null;
  readonly obstacles: readonly Obstacle[];
  /** Its packages have a client for Upstash's HTTP API, and none that could use the cluster. */
  readonly speaksOnlyHttp: boolean;
  /** A sentence for each file that was not read, and for each limit that was reached. */
  readonly problems: readonly string[];
}

/** A finding with the definition that has led to it. */
interface Decision {
  readonly definition: Definition;
  readonly template: string | null;
  readonly remarks: readonly Remark[];
}

/** `root` is a real path. */
export function surveyProject(root: string, reach: Reach = INIT_REACH): Survey {
  const settings = readProjectSettings(root, reach);
  return surveyOf(settings, findClientPackages(root, settings.manifests));
}

export function surveyOf(settings: ProjectSettings, clients: readonly ClientPackage[] = []): Survey {
  const all = [...settings.definitions.values()];
  // A profile often holds the application itself, for those who do not run it on their own machine.
  const takesInactive = !all
    .flat()
    .some((one) => one.isService && one.inactiveProfile === undefined && namesLocalRedis(one));
  const each = all.flatMap((definitions) => decide(definitions, takesInactive, settings) ?? []);
  const mapped = mappedIn(each);
  const found = each.filter(({ definition }) => !isUnusedTlsExample(definition, mapped));
  // The sentinels stay, and so must the password and the authority with which the client reaches their Redis.
  const first = found.slice(0, ENTRIES_MAX).map((one): Decision => {
    const rival = one.template === null ? undefined : sentinelSignFor(one.definition.name, settings);
    return rival === undefined ? one : { ...one, template: null, remarks: [{ kind: 'sentinel', rival }] };
  });
  const { evidence: cluster, isOfCluster } = clusterUseOf(mappedIn(first), settings);
  // A client for a cluster could not use a standalone endpoint.
  const decisions = first.map((one): Decision => {
    const isUnused = cluster === null && one.template !== null && one.definition.redis?.isOfCluster;
    return isUnused ? { ...one, template: null, remarks: [{ kind: 'unused-cluster' }] } : one;
  });
  const uses = serverUses(mappedIn(decisions), settings, (one) => cluster !== null && isOfCluster(one));
  const decided = withPorts(withOneServer(decisions, uses), settings);
  const replaced = decided
    .filter((one) => (isSetByDev(one.definition.name) ? !isOfOtherServer(one) : one.template !== null))
    .map(({ definition }) => definition);
  const tls = tlsUseOf(
    replaced,
    decided.filter(isOfOtherServer).map(({ definition }) => definition),
    settings,
  );
  const findings = (tls?.isKept ? withTls(decided, authorityVariables(replaced, settings)) : decided).map(
    findingOf,
  );
  const isCut = Math.max(found.length, findings.length) > ENTRIES_MAX;
  return {
    findings: findings.slice(0, ENTRIES_MAX),
    suggestions: Object.fromEntries(
      decisions.flatMap(({ definition, template }) =>
        template === null ? suggestedFor(definition, settings) : [],
      ),
    ),
    uses,
    cluster,
    keyspaceEvents: keyspaceEventsOf(settings),
    tls,
    obstacles: obstaclesOf(
      settings,
      new Set(findings.flatMap(({ name, template }) => (template === null ? [] : name))),
      clients,
    ),
    speaksOnlyHttp: clients.length > 0 && clients.every(({ speaksHttp }) => speaksHttp),
    problems: [
      ...settings.problems,
      ...(isCut ? [`Only the first ${ENTRIES_MAX} variables were taken.`] : []),
    ],
  };
}

function mappedIn(decisions: readonly Decision[]): readonly Definition[] {
  return decisions.flatMap(({ definition, template }) => (template === null ? [] : definition));
}

/**
 * One entry serves all programs of the project, so a name that also means something else is left alone. Only a definition that ranks at
 * least as high as the chosen one can veto it in this way. So `amqp://` in `.env` vetoes a Redis in an example, but `amqp://` in an
 * example does not veto a Redis in `.env`.
 */
function decide(
  definitions: readonly Definition[],
  takesInactive: boolean,
  settings: ProjectSettings,
): Decision | null {
  const local = definitions.filter(namesLocalRedis);
  const chosen = local.find(({ inactiveProfile }) => takesInactive || inactiveProfile === undefined);
  const set = definitions.filter(({ isComment }) => !isComment);
  const isAboutRedis = ({ redis, value }: Definition): boolean => redis !== null || isRedisUrl(value);
  if (chosen === undefined) {
    const isOpen = (one: Definition): boolean => suggestedFor(one, settings).length > 0;
    const shown = set.find(isAboutRedis) ?? (set.every(isOpen) && definitions.find(isOpen));
    return shown ? leftAlone(shown) : null;
  }
  const rivals = set.filter(
    ({ inactiveProfile, rank, value }) =>
      rank <= chosen.rank && value !== '' && (takesInactive || inactiveProfile === undefined),
  );
  const isExample = (one: Definition): boolean =>
    one.rank > 0 && !chosen.isComment && (isAboutRedis(one) || hasPlaceholder(one));
  const rival = rivals.find((one) => !namesLocalRedis(one) && !isExample(one));
  const test = local.find(({ purpose }) => purpose === 'test');
  if (rival !== undefined) return leftAlone(rival, test && { kind: 'local-in-tests', place: placeOf(test) });
  if (!/^[a-z_]\w*$/i.test(chosen.name))
    return { definition: chosen, template: null, remarks: [{ kind: 'bad-name' }] };
  const others = local.filter((one) => rivals.includes(one) || one === test);
  return taken(chosen, others, settings);
}

function hasPlaceholder(definition: Definition): boolean {
  const { value } = definition;
  return !namesLocalRedis(definition) && (isPlaceholder(value) || hasOpenAddress(value));
}

/** None if the definition gives the variable a real value. */
function suggestedFor(
  definition: Definition,
  { servers }: ProjectSettings,
): ReturnType<typeof entriesByName> {
  const { isComment, name, value } = definition;
  const isBlank = value === '' || hasPlaceholder(definition);
  if (!isBlank && (!isComment || NO_HOST.test(value))) return [];
  if (/^rediss?:/i.test(value)) return [[name, `\${REDIS_URL}`]];
  return entriesByName(name, isBlank && servers.flat().length > 0);
}

function taken(
  chosen: Definition & { readonly redis: RedisVariable },
  others: readonly Definition[],
  settings: ProjectSettings,
): Decision {
  const { inactiveProfile, isComment, name, purpose, redis } = chosen;
  const databaseOf = (one: Definition): number => one.redis?.database ?? 0;
  const differing = others.find((one) => databaseOf(one) !== databaseOf(chosen));
  const renamed = others.find((one) => one.redis?.names !== redis.names);
  // The programs of two workspaces run side by side, whereas two files in one folder may be alternatives.
  const isBeside = (one: Definition): boolean =>
    one.setup === chosen.setup || (one.purpose === purpose && dirname(one.file) !== dirname(chosen.file));
  const elsewhere = others.find(
    (one) => isBeside(one) && /address|host/.test(redis.part) && areApart(chosen, one, settings),
  );
  if (elsewhere !== undefined)
    return {
      definition: chosen,
      template: null,
      remarks: [{ kind: 'other-server', place: placeOf(elsewhere) }],
    };
  // The entry also applies under `dev`, where the application may read this name.
  const dropsNumber = purpose === 'test' && databaseOf(chosen) > 0 && !/(^|_)test(s|ing)?(_|$)/i.test(name);
  const { dropped = [], unknown = [] } = redis.options ?? {};
  const remarks: readonly (Remark | false | undefined)[] = [
    isComment && { kind: 'comment' },
    inactiveProfile !== undefined && { kind: 'in-profile', profile: inactiveProfile },
    purpose === 'test' && { kind: 'for-tests' },
    dropsNumber && { kind: 'database-dropped', database: databaseOf(chosen) },
    dropped.length > 0 && { kind: 'options-dropped', names: dropped },
    unknown.length > 0 && { kind: 'unknown-options', names: unknown },
    ...openRemarks(chosen),
    differing && {
      kind: differing.purpose === 'test' && purpose !== 'test' ? 'other-test-database' : 'other-database',
      place: placeOf(differing),
      database: databaseOf(differing),
    },
    renamed && { kind: 'other-path', place: placeOf(renamed) },
  ];
  // REDIS_URL means database 0 as it is.
  const isPlain = dropsNumber || (name === 'REDIS_URL' && databaseOf(chosen) === 0);
  return {
    definition: chosen,
    template: isPlain ? withoutDatabase(redis.template) : redis.template,
    remarks: remarks.flatMap((remark) => remark || []),
  };
}

function leftAlone(definition: Definition, remark?: Remark): Decision {
  const remarks = [reasonToLeave(definition), ...openRemarks(definition), ...(remark ? [remark] : [])];
  return { definition, template: null, remarks };
}

function reasonToLeave(definition: Definition): Remark {
  const { inactiveProfile = '', redis, value } = definition;
  if (definition.isComment) return { kind: 'commented-out' };
  if (namesLocalRedis(definition)) return { kind: 'only-in-profile', profile: inactiveProfile };
  if (hasPlaceholder(definition)) return { kind: 'placeholder' };
  if (redis !== null) return { kind: 'remote' };
  if (value === '') return { kind: 'empty' };
  return { kind: opacityOf(value) ?? (isRedisUrl(value) ? 'not-one-server' : 'not-redis') };
}

function openRemarks({ name, open = [], redis, value }: Definition): readonly Remark[] {
  if (redis === null && opacityOf(value) !== null) return [];
  // Any other value may be a secret with a dollar sign in it.
  const isAddress =
    redis === null ? isRedisUrl(value) || (value === '' && namesAddress(name)) : redis.part !== 'password';
  return isAddress && open.length > 0 ? [{ kind: 'open-references', names: open }] : [];
}

/** Leaves the variables of all servers alone but those of the first, and all parts of an address that stands for two servers. */
function withOneServer(decisions: readonly Decision[], uses: readonly ServerUse[]): readonly Decision[] {
  const [first] = uses;
  const hosts = decisions.flatMap(({ definition: { name, redis } }) => (redis?.part === 'host' ? name : []));
  // If there is both a URL and a host, the port and the password beside them belong to the host.
  const partsOf = (name: string): readonly string[] =>
    !hosts.includes(name) && siblingNames(name, 'host').some((host) => hosts.includes(host))
      ? [name]
      : [name, ...siblingNames(name, 'port'), ...siblingNames(name, 'password')];
  const reasons = new Map<string, readonly Remark[]>();
  for (const { name, server } of uses)
    if (server !== first?.server)
      for (const part of partsOf(name))
        reasons.set(part, [{ kind: 'second-server', rival: first?.name ?? '' }]);
  for (const { name, server } of uses)
    if (server === first?.server) for (const part of partsOf(name)) reasons.delete(part);
  for (const { definition, remarks } of decisions.filter(isOfOtherServer))
    for (const part of partsOf(definition.name)) reasons.set(part, remarks);
  return decisions.map((decision) => {
    const remarks = decision.template === null ? undefined : reasons.get(decision.definition.name);
    return remarks === undefined ? decision : { ...decision, template: null, remarks };
  });
}

/** Whether the variable is left alone because the cluster must not stand in for two servers. */
export function isOfOtherServer({ remarks }: Pick<Finding, 'remarks'>): boolean {
  return remarks.some(({ kind }) => ['second-server', 'other-server', 'sentinel'].includes(kind));
}

/** With the host alone, the application would still use the port of its old Redis. */
function withPorts(decisions: readonly Decision[], { definitions }: ProjectSettings): readonly Decision[] {
  return decisions.flatMap((decision) => {
    const { definition, template } = decision;
    const [port = ''] = siblingNames(definition.name, 'port');
    const isKnown =
      isSetByDev(port) ||
      decisions.some((one) => one.definition.name === port) ||
      definitions.get(port)?.some((one) => one.value !== '' && !hasPlaceholder(one));
    if (template !== `\${REDIS_HOST}` || isKnown) return decision;
    const remarks: Remark[] = [{ kind: 'guessed-port', hostVariable: definition.name }];
    return [decision, { definition: { ...definition, name: port }, template: `\${REDIS_PORT}`, remarks }];
  });
}

/** A scheme that is written out must ask for TLS too. */
function withTls(decisions: readonly Decision[], authorities: readonly Definition[]): readonly Decision[] {
  return [
    ...decisions.map((one) => ({
      ...one,
      template: one.template?.replace(/(?<=redis|valkey)(?=:\/\/)/, 's') ?? null,
    })),
    ...authorities.map((definition) => ({ definition, template: CA_PLACEHOLDER, remarks: [] })),
  ];
}

function keyspaceEventsOf({ servers }: ProjectSettings): Survey['keyspaceEvents'] {
  const all = servers.flat();
  const active = all.filter(({ inactiveProfile }) => inactiveProfile === undefined);
  for (const { command, files, variables } of active.length > 0 ? active : all) {
    // Some images take their arguments from a variable.
    const lines = [{ value: command.join(' '), file: files.command ?? files.entrypoint ?? '' }, ...variables];
    for (const { file, value: line } of lines) {
      const value = /--notify-keyspace-events[\s=]+["']?([KEg$lshzxetmdnA]{1,20})(?=["'\s]|$)/.exec(
        line,
      )?.[1];
      if (value !== undefined) return { value, file };
    }
  }
  return null;
}

function findingOf({ definition: { file, line, name }, remarks, template }: Decision): Finding {
  return { name, template, file, line, remarks };
}

/** It leaves out the value, which may contain a password. */
function placeOf({ file, line }: Variable): Place {
  return { file, line };
}
