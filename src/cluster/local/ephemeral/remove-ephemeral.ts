/** The program that removes a temporary cluster after its owner has ended: `remove-ephemeral.js HOME CLUSTER`. */
import { removeEphemeral } from '../ephemeral-cluster.js';
import { Home } from '../registry/home.js';
import { removeIfEmpty } from '../registry/registry.js';

const [folder = '', cluster = ''] = process.argv.slice(2);
const home = new Home(folder);
await removeEphemeral(home, cluster);
removeIfEmpty(home.folder);
