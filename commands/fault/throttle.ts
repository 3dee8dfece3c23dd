/** `conclave fault throttle`. */
import { throttle } from '../../src/contracts/faults/kinds/links.js';
import { faultCommand } from '../../src/ui/cli/faults/fault-command.js';

export default faultCommand(throttle);
