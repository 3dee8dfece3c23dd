/** The projects in which each release runs `init`, and what is recorded of that. */

export interface Recording {
  readonly project: string;
  /** The config file as `init` wrote it. */
  readonly config: string;
  /** What a command got without trust, with `PORT` in the place of the cluster's port. */
  readonly variables: Readonly<Record<string, string>>;
}

export const PROJECTS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  empty: {},
  urls: {
    '.env': `REDIS_URL=redis://localhost:6379/4
REDIS_LOCATION=redis://localhost:6379/1
REDIS_CACHE_LOCATION=redis://localhost:6379/0
REDIS_URL_CELERY=redis://localhost:6379/2
REDIS_SERVER=redis://localhost:6379
REDIS_CONFIG=tcp://localhost:6379
CELERY_BROKER_URL=redis://localhost:6379/2
CELERY_RESULTS=redis://localhost:6379/3
VALKEY_STORE=valkey://localhost:6379/5
MESSENGER_TRANSPORT_DSN=redis://localhost:6379/messages
SESSION_STORE=redis://localhost:6379/6`,
  },
  hosts: {
    '.env': `REDIS_SERVER=localhost
REDIS_SERVER_CACHE=localhost
REDIS_URL_QUEUE=localhost
REDIS_MAIN=localhost:6379
JOBS_REDIS_HOST=localhost
JOBS_REDIS_PORT=6379
JOBS_REDIS_PASSWORD=secret
ConnectionStrings__RedisLocks=localhost
REDIS_CONFIGURATION=localhost`,
  },
  compose: {
    'compose.yaml': `services:
  redis: { image: redis, command: redis-server --notify-keyspace-events Ex }
  cache: { image: redis }
  web:
    image: shop
    environment: [BROKER_URL=redis://redis, REDIS_SERVER=redis:6379, CACHE_REDIS_HOST=cache, CACHE_REDIS_DB=0]`,
  },
};

/** Takes the standard variables and those that the config file names, and hides the port, which differs from run to run. */
export function comparable(env: Recording['variables'], config: string): Recording['variables'] {
  return Object.fromEntries(
    Object.entries(env)
      .filter(([name]) => /^REDIS_(URL|HOST|PORT|PASSWORD)$/.test(name) || config.includes(`"${name}":`))
      .map(([name, value]) => [name, value.replace(String(env.REDIS_PORT), 'PORT')]),
  );
}
