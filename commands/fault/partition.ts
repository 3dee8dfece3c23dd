/** `conclave fault partition`. */
import { partition } from '../../src/contracts/faults/kinds/partition.js';
import { faultCommand } from '../../src/ui/cli/faults/fault-command.js';

export default faultCommand(partition);
