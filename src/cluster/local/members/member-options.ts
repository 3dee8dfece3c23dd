/** How long a change of the members may take, and who watches it. */
import type { OnCatchingUp, Patience } from '../../api/control.js';

/** `timeoutMs`: the longest time without progress. */
export interface MemberOptions extends Patience {
  readonly onProgress: OnCatchingUp;
}
