/** `conclave fault preset`. */
import { preset } from '../../src/contracts/faults/kinds/preset.js';
import { faultCommand } from '../../src/ui/cli/faults/fault-command.js';

export default faultCommand(preset);
