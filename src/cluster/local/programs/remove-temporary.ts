/** The program that removes a temporary cluster after its owner has ended: `remove-ephemeral.js HOME CLUSTER`. */

import { closeLeakedDescriptors } from '../../../base/process/inherited-descriptors.js';
import { removeTemporary } from '../lifetime/temporary-cluster.js';
import { realHome } from '../real-machine/real-machine.js';

closeLeakedDescriptors();
const [folder = '', cluster = ''] = process.argv.slice(2);
const home = realHome(folder);
await removeTemporary(home, cluster);
home.machine.removeIfEmpty(home.folder);
