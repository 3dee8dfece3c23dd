/** Why a file cannot be restored. */

export type ArchiveFault = 'empty' | 'foreign' | 'newer' | 'cut short' | 'damaged';

export class ArchiveError extends Error {
  override readonly name = 'ArchiveError';

  constructor(
    readonly fault: ArchiveFault,
    /** A clause about the file, as in `it is empty`. */
    readonly reason: string,
  ) {
    super(reason);
  }
}
