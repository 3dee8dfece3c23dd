/** A client for each node that sends bursts of writes without waiting for replies, and checks their order. */
import { ConnectionOrderChecker } from '../../check/connection-order.js';
import type { Request } from '../operation-log.js';
import { type ClientPlan, Load } from './load.js';
import type { Target } from './roaming-client.js';

const BURST_WRITES = 8;
/** Between the writes of a burst, so that they travel in separate messages. */
const GAP_MS = 2;
const PAUSE_MS = 150;
const ANSWER_MS_MAX = 5000;
/** After this many bursts, a client moves on. Otherwise all would gather at the nodes that never fail. */
const CONNECTION_BURSTS = 20;

/** Every key begins with `prefix`. `violated` gets a clause. */
export function pipeliningLoad(target: Target, prefix: string, violated: (problem: string) => void): Load {
  let connections = 0;
  // The writes of an earlier connection may still arrive, so each has a key of its own.
  const newChecker = (): ConnectionOrderChecker => {
    connections += 1;
    return new ConnectionOrderChecker(`${prefix}order:${connections}`);
  };
  const plans = target.nodes.map((_, place): ClientPlan => {
    let checker: ConnectionOrderChecker | null = null;
    let bursts = 0;
    const write = (): Request => {
      checker ??= newChecker();
      const { command, end } = checker.next();
      return {
        command,
        ended: ({ outcome, response }, node) => {
          const problem = end(outcome === 'acknowledged' ? { replaced: response } : outcome);
          if (problem !== null) violated(`on a connection to ${node}, ${problem}`);
        },
      };
    };
    return {
      name: `p${place + 1}`,
      node: place,
      answerMsMax: ANSWER_MS_MAX,
      gapMs: GAP_MS,
      connected: () => {
        checker = null;
        bursts = 0;
      },
      next: () => {
        bursts += 1;
        return Array.from({ length: BURST_WRITES }, write);
      },
      pauseMs: () => PAUSE_MS,
      switchesNode: () => bursts >= CONNECTION_BURSTS,
    };
  });
  return new Load(target, plans, null);
}
