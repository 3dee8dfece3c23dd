/** A node loses all its data and is notified of the loss, as by `conclave node rebuild`. */
import { damaging } from './damage.js';

export const lostDisk = damaging({
  name: 'lost-disk',
  summary: 'kills a node and deletes its data, which it then copies from the others',
  of: 'disk',
});
