/** The two sides of `move`, from its flags. */
import { custom } from '@oclif/core/flags';
import { usageError } from '../../../base/errors/user-error.js';
import { readNamedFile } from '../../../base/input/read-failure.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { type Clusters, checkClusterName } from '../../../cluster/api/clusters.js';
import type { MoveRequest, MoveSide } from '../../../cluster/transfer/move/move-side.js';
import {
  type Certificates,
  looksLikeUrl,
  parseRedisUrl,
  type RedisAddress,
} from '../../../cluster/transfer/redis/redis-address.js';
import { readGivenPassword } from '../clusters/given-password.js';
import type { CommandContext } from '../command-context.js';
import { reading } from '../flags/value-flags.js';

const FILE_FLAGS = ['from-password-file', 'to-password-file', 'cacert', 'cert', 'key'] as const;

type SideFlags = Readonly<
  Record<'from' | 'to', RedisAddress | string> &
    Partial<Record<(typeof FILE_FLAGS)[number], string | undefined>>
>;

/** The name of a cluster, or a URL of Redis. */
export const sideFlag = custom<RedisAddress | string>({
  parse: reading((text) => {
    if (looksLikeUrl(text)) return parseRedisUrl(text);
    checkClusterName(text);
    return text;
  }),
});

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
  const open = async (address: RedisAddress | string): Promise<MoveSide> => {
    if (typeof address === 'string') return clusters.open(address);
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
  return { from: await open(from), to: await open(to), redisFlags: redisFlags.join('') };
}

/** The address of Redis with its password, or the name of a cluster. */
async function placeOf(
  side: 'from' | 'to',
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
