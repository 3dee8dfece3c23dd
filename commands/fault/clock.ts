/** `conclave fault clock`. */
import { clock } from '../../src/contracts/faults/kinds/nodes.js';
import { faultCommand } from '../../src/ui/cli/faults/fault-command.js';

export default faultCommand(clock);
