/** Clients that end their connections in unusual ways. A node answers what came before, says why it closes, and runs nothing that follows. */

import { encodeRequest, requestText } from '../../../../base/resp/encode-request.js';
import type { NodeAddress } from '../../../../cluster/api/backend.js';
import { isOperatingError } from '../../../../cluster/api/client-error.js';
import { HEALTH_CHECK, healthReply } from '../../../../cluster/endpoint/health-check.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { Actor, ENDPOINT } from './actor.js';

const ENDS = 'ended connections run nothing';
const PAUSE_MS_MAX = 1500;
/** No client may write it. */
const FORBIDDEN = 'forbidden';
const WRITE = requestText(['SET', FORBIDDEN, '1']);

/** What a client sends after a first request, and the beginning of the last reply that it gets for that. */
const ENDINGS: readonly (readonly [input: string, reply: string])[] = [
  [`QUIT\r\n${WRITE}`, '+OK'],
  [`MULTI\r\n${WRITE}QUIT\r\nEXEC\r\n`, '+OK'],
  [`MULTI\r\n${WRITE}`, '+QUEUED'],
  [`CLIENT REPLY OFF\r\nQUIT\r\n${WRITE}`, ':'],
  [`*1\r\n+PING\r\n${WRITE}`, "-ERR Protocol error: expected '$'"],
  [`"unbalanced\r\n${WRITE}`, '-ERR Protocol error: unbalanced'],
  [`*2\r\n$4\r\nECHO\r\n$-5\r\n${WRITE}`, '-ERR Protocol error: invalid bulk length'],
  [WRITE.slice(0, -3), ':'],
];

export function startRudeClients(world: ClientWorld): readonly Client[] {
  const actor = new Actor(world, 'rude');
  const { splitChance, stallChance } = world.connections.links;
  const { hasTransactions } = ENGINES[world.plan.engine];
  const endings = ENDINGS.filter(([input]) => hasTransactions || !input.startsWith('MULTI'));
  let rounds = 0;
  actor.lastChecks = async () => {
    const value = await actor.call(['GET', FORBIDDEN], () => actor.openKeys().get(FORBIDDEN));
    actor.require(
      value === null || isOperatingError(value),
      ENDS,
      'had a write run after the end of its connection',
    );
  };
  actor.repeat(PAUSE_MS_MAX, async () => {
    const { random } = actor;
    rounds += 1;
    const address = random.chance(0.5) ? ENDPOINT : random.pick(actor.access.members);
    const draw = random.between(0, 1);
    // The endpoint recognizes a health check only if it arrives at once and in one piece.
    if (draw < 0.1 && splitChance + stallChance === 0)
      await expectReplies(actor, ENDPOINT, HEALTH_CHECK, healthReply(0).trim());
    else if (draw < 0.2) await expectReplies(actor, address, 'SCRIPT KILL\r\n', '-NOTBUSY');
    else if (draw < 0.23 && hasTransactions && world.connections.deafClients === 0)
      await hoard(actor, address);
    else {
      const [input, reply] = random.pick(endings);
      await expectReplies(actor, address, requestText(['INCR', `rude:${rounds}`]) + input, reply, ':1');
    }
  });
  return [actor, startOtherUser(world)];
}

/** It may not write, whether it waits for the refusal or closes at once. */
function startOtherUser(world: ClientWorld): Client {
  const actor = new Actor(world, 'other user');
  actor.program.process.user = 1;
  return actor.repeat(PAUSE_MS_MAX, async () => {
    const address = actor.random.pick([ENDPOINT, actor.random.pick(actor.access.members)]);
    if (actor.random.chance(0.5)) return expectReplies(actor, address, WRITE, '-DENIED');
    const link = actor.host.connect({ host: address.host, port: address.clientPort });
    link.on('error', () => {}).end(WRITE, () => link.destroy());
  });
}

/** A transaction that never ends takes all the memory for requests. The node must close this connection, and no other. */
function hoard(actor: Actor, address: NodeAddress): Promise<void> {
  const { memoryBytesMax } = actor.world.connections;
  const write = encodeRequest(['SET', FORBIDDEN, 'x'.repeat(memoryBytesMax / 8)]).toString('latin1');
  return expectReplies(actor, address, `MULTI\r\n${write.repeat(10)}`, '-ERR unfinished requests', '+OK');
}

/** Sends `input`, closes its side, and reads to the end. `last` and `first` are the beginnings of those replies. */
async function expectReplies(
  actor: Actor,
  address: NodeAddress,
  input: string,
  last: string,
  first = last,
): Promise<void> {
  const sentMs = actor.nowMs;
  const link = actor.host.connect({ host: address.host, port: address.clientPort });
  let output = '';
  link.on('data', (chunk) => {
    output += chunk.toString('latin1');
  });
  link.on('error', () => {}).write(input, 'latin1');
  link.end();
  await new Promise((resolve) => link.on('close', resolve));
  const replies = output.trimEnd().split('\r\n');
  const isRight = replies[0]?.startsWith(first) === true && replies.at(-1)?.startsWith(last) === true;
  actor.require(
    isRight || !actor.wasCalmSince(sentMs),
    'replies are true',
    `got "${replies.join(' ')}" instead of ${first} to ${last}`,
  );
}
