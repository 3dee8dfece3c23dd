/** Shows whether a node reaches a majority. */

import { ENGINES, type EngineName } from '../../contracts/report/engines.js';

const SCAN = ['SCAN', '0', 'COUNT', '1'];
const EXISTS = ['EXISTS', ''];

/**
 * A read that needs a majority once, and changes nothing. Without a shared log, reading a key is a decision of its own, but scanning
 * is not. With one, reading a key is cheap, while scanning a large database in etcd takes seconds. `engine`: undefined if it is not
 * known.
 */
export function quorumRead(engine: EngineName | undefined): readonly string[] {
  return engine !== undefined && ENGINES[engine].hasSharedLog ? EXISTS : SCAN;
}
