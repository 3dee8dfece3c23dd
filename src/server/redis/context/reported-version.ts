/** Chooses the version of Redis for INFO, HELLO and scripts. */
import { NEWER_REDIS_VERSION } from '../../../base/resp/catalog/description.js';
import { FORMER_REDIS_VERSION, REDIS_VERSION } from '../../../base/resp/redis-version.js';
import type { Engine } from '../../replica/contract/engine.js';

export function reportedVersion(engine: Engine, clusterVersion: number): string {
  const isUpgraded =
    engine.kind === 'etcd' ? engine.hasExpiringFields : clusterVersion >= NEWER_REDIS_VERSION;
  return isUpgraded ? REDIS_VERSION : FORMER_REDIS_VERSION;
}
