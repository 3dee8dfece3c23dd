/** `conclave fault migrate`. */
import { migrate } from '../../src/contracts/faults/kinds/migrate.js';
import { faultCommand } from '../../src/ui/cli/faults/fault-command.js';

export default faultCommand(migrate);
