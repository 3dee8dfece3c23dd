/** What can be read from the text of a ballot, such as `17.n2`. */

import { ENDPOINT_WORD, PROXY_LETTER } from '../../members/proxy-name.js';

export function counterOf(ballot: string): number {
  return Number.parseInt(ballot, 10);
}

/** Empty for the floor that a change of the members sets, which is the ballot of no node. */
export function proposerOf(ballot: string): string {
  return ballot.slice(ballot.indexOf('.') + 1);
}

/** Compares by counter, then by node. */
export function isLaterBallot(one: string, other: string): boolean {
  const [counter, otherCounter] = [counterOf(one), counterOf(other)];
  return counter === otherCounter ? rankOf(one) > rankOf(other) : counter > otherCounter;
}

/** The acceptors know the endpoint by the name of its proxy. */
function rankOf(ballot: string): string {
  return proposerOf(ballot) === ENDPOINT_WORD ? PROXY_LETTER : proposerOf(ballot);
}
