/** `conclave fault certificate`. */
import { certificate } from '../../src/contracts/faults/kinds/certificate.js';
import { faultCommand } from '../../src/ui/cli/faults/fault-command.js';

export default faultCommand(certificate);
