/** The families of commands that random scripts are made of. */

import { BITS, HASHES, LISTS, SETS } from './basic-types.js';
import { HYPERLOGLOGS, SORTING, trimming } from './derived-types.js';
import { EXPIRING_FIELDS } from './expiring-fields.js';
import { PLACES } from './places.js';
import type { Family } from './random-script.js';
import { SORTED_SETS, STREAMS } from './sorted-types.js';

export const FAMILIES: readonly Family[] = [
  BITS,
  EXPIRING_FIELDS,
  HASHES,
  HYPERLOGLOGS,
  LISTS,
  PLACES,
  SETS,
  SORTED_SETS,
  SORTING,
  STREAMS,
  trimming(),
];
