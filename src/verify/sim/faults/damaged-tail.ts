/** The last write to a log is damaged, although it was synced and perhaps acknowledged. */
import { damaging } from './damage.js';

export const damagedTail = damaging({
  name: 'damaged-tail',
  summary: 'kills a node and damages the last batch of its log, which it may have acknowledged',
  of: 'tail',
});
