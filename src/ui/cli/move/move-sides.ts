/** The two sides of `move`, from its flags. */
import { existsSync, statSync } from 'node:fs';
import { custom } from '@oclif/core/flags';
import { closest } from '../../../base/errors/did-you-mean.js';
import { UserError, usageError } from '../../../base/errors/user-error.js';
import { readNamedFile } from '../../../base/input/read-failure.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { type Clusters, checkClusterName, clusterOption } from '../../../cluster/api/clusters.js';
import type { MoveRequest, MoveSide } from '../../../cluster/transfer/move/move-side.js';
import {
  type Certificates,
  looksLikeUrl,
  parseRedisUrl,
  type RedisAddress,
} from '../../../cluster/transfer/redis/redis-address.js';
import type { CommandContext } from '../command-context.js';
import { reading } from '../flags/value-flags.js';
import { readGivenPassword } from '../given-password.js';

const FILE_FLAGS = ['from-password-file', 'to-password-file', 'cacert', 'cert', 'key'] as const;

type Side = 'from' | 'to';

type SideFlags = Readonly<
  Record<Side, RedisAddress | string> & Partial<Record<(typeof FILE_FLAGS)[number], string | undefined>>
>;

/** The name of a cluster, or a URL of Redis. */
export function sideFlag(side: Side) {
  return custom<RedisAddress | string>({
    parse: reading((text) => {
      try {
        if (looksLikeUrl(text)) return parseRedisUrl(text);
        checkClusterName(text);
        return text;
      } catch (error) {
        throw withHint(error, fileHint(side, text));
      }
    }),
  });
}

/** Null unless the text seems to name a file. A URL is never repeated, because it may have a password. */
function fileHint(side: Side, text: string): string | null {
  const isFile = existsSync(text) && statSync(text).isFile();
  if (!isFile && (looksLikeUrl(text) || !/^-$|\/|\.[a-z]+$/i.test(text))) return null;
  const advice =
    side === 'from'
      ? 'To start a cluster from a backup: conclave restore'
      : 'To save a cluster: conclave backup';
  return `--${side} takes a cluster or a URL of Redis, not a file. ${advice} ${shellWord(text)} -c NAME`;
}

function withHint(error: unknown, hint: string | null): unknown {
  return hint !== null && error instanceof UserError
    ? new UserError(error.code, error.message, hint, error.kind)
    : error;
}

/** The usual advice for a missing cluster names --cluster, which `move` ignores. */
function openCluster(side: Side, name: string, clusters: Clusters): MoveSide {
  try {
    return clusters.open(name);
  } catch (error) {
    if (!(error instanceof UserError) || error.code !== 'UNKNOWN_CLUSTER') throw error;
    const meant = closest(name, clusters.names());
    const usual =
      side === 'from'
        ? 'Name a cluster that exists, or a URL such as redis://localhost:6379.'
        : `Start it with: conclave up${clusterOption(clusters.named(name))}`;
    throw withHint(
      error,
      fileHint(side, name) ?? (meant === null ? usual : `Did you mean --${side} ${meant}?`),
    );
  }
}

export async function moveSides(
  flags: SideFlags,
  clusters: Clusters,
  context: CommandContext,
): Promise<Pick<MoveRequest, 'from' | 'redisFlags' | 'to'>> {
  const [from, to] = [await placeOf('from', flags, context), await placeOf('to', flags, context)];
  const isSecure = [from, to].some((place) => typeof place !== 'string' && place.isSecure);
  if ((flags.cacert ?? flags.cert) !== undefined && !isSecure) {
    throw usageError('USAGE', 'Certificates need a URL that starts with rediss://.');
  }
  const certificates = certificatesOf(flags);
  const open = async (side: Side, address: RedisAddress | string): Promise<MoveSide> => {
    if (typeof address === 'string') return openCluster(side, address, clusters);
    const { id, name } = address;
    return {
      ...(await clusters.outsideMoves(id)),
      engine: 'redis',
      name,
      clusterId: id,
      address,
      certificates,
    };
  };
  const redisFlags = FILE_FLAGS.map((flag) =>
    flags[flag] === undefined ? '' : ` --${flag} ${shellWord(flags[flag])}`,
  );
  return { from: await open('from', from), to: await open('to', to), redisFlags: redisFlags.join('') };
}

/** The address of Redis with its password, or the name of a cluster. */
async function placeOf(
  side: Side,
  flags: SideFlags,
  context: CommandContext,
): Promise<RedisAddress | string> {
  const fileFlag = `${side}-password-file` as const;
  const [address, file] = [flags[side], flags[fileFlag]];
  if (typeof address === 'string') {
    if (file !== undefined) throw usageError('USAGE', `--${fileFlag} needs a URL of Redis in --${side}.`);
    return address;
  }
  const password = file === undefined ? address.password : await readGivenPassword(file, context);
  // redis-cli takes a lone word before the @ for the password, so it is not repeated here.
  if (address.user !== null && password === null) {
    throw usageError('USAGE', `--${side} names a user, but no password.`, `Add --${fileFlag} FILE.`);
  }
  return { ...address, password };
}

function certificatesOf({ cacert, cert, key }: SideFlags): Certificates {
  const given = Object.entries({ ca: cacert, cert, key });
  return Object.fromEntries(
    given.flatMap(([name, file]) =>
      file === undefined ? [] : [[name, readNamedFile(file, 'BAD_CERTIFICATE')]],
    ),
  );
}
