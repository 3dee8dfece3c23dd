/** `conclave fault evict`. */
import { evict } from '../../src/contracts/faults/kinds/redis.js';
import { faultCommand } from '../../src/ui/cli/faults/fault-command.js';

export default faultCommand(evict);
