/** `conclave fault client`. */
import { client } from '../../src/contracts/faults/kinds/nodes.js';
import { faultCommand } from '../../src/ui/cli/faults/fault-command.js';

export default faultCommand(client);
