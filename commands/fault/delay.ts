/** `conclave fault delay`. */
import { delay } from '../../src/contracts/faults/kinds/links.js';
import { faultCommand } from '../../src/ui/cli/faults/fault-command.js';

export default faultCommand(delay);
