/** `conclave fault failing-disk`. */
import { failingDisk } from '../../src/contracts/faults/kinds/nodes.js';
import { faultCommand } from '../../src/ui/cli/faults/fault-command.js';

export default faultCommand(failingDisk);
