/** The faults that the disk of a node can have. */

export type DiskRule =
  /** Every write and every sync takes this much longer. */
  | { readonly type: 'slow'; readonly delayMs: number }
  /** Nothing that needs more space can be written. Existing data can be overwritten. */
  | { readonly type: 'full' }
  /** Every read, write and sync fails. */
  | { readonly type: 'failing' };

/** Ends the message of every error that a fault causes, so that no one looks for the cause in the disk. */
export const INJECTED_FAULT = '(injected fault)';

/** The effect on a disk, for example `takes 50 ms longer`. */
export function describeDiskRule(rule: DiskRule): string {
  switch (rule.type) {
    case 'slow':
      return `takes ${rule.delayMs} ms longer`;
    case 'full':
      return 'is full';
    case 'failing':
      return 'fails';
  }
}

/** Like the errors of the operating system, but it names the cause. */
export function diskError(type: 'full' | 'failing'): Error {
  const [code, reason] = type === 'full' ? ['ENOSPC', 'no space left on device'] : ['EIO', 'i/o error'];
  return Object.assign(new Error(`${code}: ${reason} ${INJECTED_FAULT}`), { code });
}
