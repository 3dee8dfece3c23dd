/** Ends the defaults that bin/run.js sets for oclif (see `base/system/unknown-user.ts`). Neither conclave nor the user's programs must take them for real. */

export const userDefaults: {
  /** Call it once oclif has loaded its configuration for the last time. */
  remove: () => void;
} = { remove: () => undefined };
