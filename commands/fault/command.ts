/** `conclave fault command`. */
import { command } from '../../src/contracts/faults/kinds/command.js';
import { faultCommand } from '../../src/ui/cli/faults/fault-command.js';

export default faultCommand(command);
