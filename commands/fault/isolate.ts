/** `conclave fault isolate`. */
import { isolate } from '../../src/cluster/api/faults/kinds/partition.js';
import { faultCommand } from '../../src/ui/cli/faults/fault-command.js';

export default faultCommand(isolate);
