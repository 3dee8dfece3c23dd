export const ONCE = 'ONCE';
export const OUTCOME = 'OUTCOME';
/** The number of words before the command. */
export const ID_WORDS = 5;

export const NUMBERS_PER_MILLISECOND = 1000;

/** The cluster may have forgotten a write with this number. The error ends with the number to exceed. */
export const NUMBER_TOO_LOW =
  'TRYAGAIN nothing was done, because the number of the write must be higher than ';

/** What an inquiry finds if the write was not done. The write gets the same if it arrives later. */
export const NEVER_DONE = 'TRYAGAIN the write was lost with its node; nothing was done';
