/** What a gateway takes from the entries of the others, where a node with peers has its connections. */

import { FORMATS } from '../../../contracts/versions/formats.js';
import type { Engine } from '../../replica/contract/engine.js';
import type { Sightings } from '../../replica/contract/sightings.js';
import { QUIET_POLLS_VERSION } from '../../store/revised-commands.js';

/** Gateways have no log, so their version only decides how they run commands, and may fall. */
export function gatewayVersion(engine: Engine | undefined): number {
  const needsStoredPolls = engine?.kind === 'etcd' && engine.registry?.needsStoredPolls;
  return needsStoredPolls ? QUIET_POLLS_VERSION - 1 : FORMATS.clusterVersion.version;
}

export function gatewaySightings(engine: Engine): Sightings | undefined {
  return engine.kind === 'etcd' ? engine.registry?.sightings : undefined;
}
