/** The program that removes a temporary cluster after its owner has ended: `remove-ephemeral.js HOME CLUSTER`. */

import { Home } from '../registry/home.js';
import { removeIfEmpty } from '../registry/registry.js';
import { removeTemporary } from './temporary-cluster.js';

const [folder = '', cluster = ''] = process.argv.slice(2);
const home = new Home(folder);
await removeTemporary(home, cluster);
removeIfEmpty(home.folder);
