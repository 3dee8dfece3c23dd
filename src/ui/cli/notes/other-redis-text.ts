/** What `dev` and `run` say about variables that do not lead to their cluster. No value is shown, since it may contain a password. */
import { relative } from 'node:path';
import { listed } from '../../../base/text/count.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { PROJECT_FILE } from '../../../cluster/api/settings.js';
import { ENTRIES_MAX } from '../../../cluster/discovery/limits.js';
import type { OtherRedis, Source } from '../../../cluster/discovery/other-redis.js';

/** One line, or null. */
export function describeOtherRedis({ merged, remaining, replaced }: OtherRedis): string | null {
  const verb = remaining.length === 1 ? 'points' : 'point';
  const clauses = [
    ...(remaining.length === 0 ? [] : [`${listedSources(remaining)} still ${verb} to another local Redis`]),
    ...replaced
      .slice(0, ENTRIES_MAX)
      .map((one) =>
        'database' in one
          ? `${describeSource(one)} has database ${one.database}, but gets database 0`
          : `${describeSource(one)} has ${one.names}, but gets an address without it`,
      ),
    ...(merged.length === 0
      ? []
      : [
          `${listedWithin(merged)} name different Redis servers, but share the cluster, so FLUSHALL on one empties all`,
        ]),
  ];
  if (clauses.length === 0) return null;
  return `${clauses.join('; ')}. To change that, use "env" in ${PROJECT_FILE}. See: conclave init`;
}

/** Null if there is none. Only tests get this note, because they often flush their Redis. */
export function describeRemoteRedis({ remote }: OtherRedis): string | null {
  if (remote.length === 0) return null;
  return `${listedSources(remote)} ${remote.length === 1 ? 'leads' : 'lead'} to a Redis on another machine.
  The tests could change or flush its data. To give them the temporary cluster
  instead, use "env" in ${PROJECT_FILE}.`;
}

export function listedSources(sources: readonly Source[]): string {
  return listedWithin(sources.map(describeSource));
}

export function listedWithin(names: readonly string[]): string {
  const rest = names.length - ENTRIES_MAX;
  return listed([...names.slice(0, ENTRIES_MAX), ...(rest > 0 ? [`${rest} more`] : [])]);
}

function describeSource({ name, path }: Source): string {
  return toPrintableText(path === null ? name : `${name} in ${relative('.', path)}`);
}
