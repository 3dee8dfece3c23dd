/** The flag that chooses an engine. */
import { option } from '@oclif/core/flags';
import { ENGINE_NAMES } from '../../../contracts/report/engines.js';

/** Undefined if neither the flag nor the environment is set; commands then use the settings. */
export function engineFlag(description: string) {
  return option({ options: ENGINE_NAMES, env: 'CONCLAVE_ENGINE', description })();
}
