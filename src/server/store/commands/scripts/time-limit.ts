/** How long the scripts of one request may run. A node does nothing else meanwhile. */
export const SCRIPT_MS_MAX = 1000;
