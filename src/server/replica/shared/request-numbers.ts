/** Numbers for requests to peers. They start at a random value, so that an answer from before a restart fits no later request. */
import type { Host } from '../contract/host.js';

/** Leaves room to count up within the range of exact integers in a double. */
const FIRST_NUMBER_MAX = 2 ** 52;

export function randomFirstNumber(host: Pick<Host, 'random'>): number {
  return Math.floor(host.random('request numbers') * FIRST_NUMBER_MAX);
}
