/** Versions 1 to 3 of a snapshot have the layout of today, but end after the databases. Each has only more kinds of record than the one before. */
import { FORMATS } from '../../../../contracts/versions/formats.js';

export const MARKS_WITHOUT_RECEIPTS: readonly string[] = [1, 2, 3].map(
  (version) => `${FORMATS.store.magic}${version}`,
);
