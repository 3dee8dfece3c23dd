/** A program that opens a connection like an application, and then looks for it with conclave's tools for observing a cluster. */

import { ErrorReply, PushReply, type Reply } from '../../../../base/resp/reply.js';
import { replyText } from '../../../../base/resp/reply-text.js';
import { isOperatingError, TEMPORARY_CODES, unanswered } from '../../../../cluster/api/client-error.js';
import { ClusterCounters } from '../../../../cluster/client/cluster-counters.js';
import type { ClusterKeys } from '../../../../cluster/client/cluster-keys.js';
import { ClusterCommands } from '../../../../cluster/client/follow-commands.js';
import { StepStream } from '../../../../cluster/client/follow-steps.js';
import { clientsOf } from '../../../../cluster/client/list-clients.js';
import type { NodeConnection } from '../../../../cluster/client/node-connection.js';
import type { MissedCommands, SeenCommand } from '../../../../contracts/trace/seen-commands.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { Actor, ANSWER_MS_MAX, ENDPOINT } from './actor.js';

const FINDS = 'tools see the application';
const PAUSE_MS_MAX = 1500;
const STAY_MS_MAX = 1500;

interface Application {
  readonly actor: Actor;
  readonly connection: NodeConnection;
  /** That of its connection, and of its key and channel. */
  readonly name: string;
  readonly usesEndpoint: boolean;
  /** Whether nothing has failed since it connected, so that the tools must find it. */
  mustShow(): boolean;
}

const INSPECTIONS = [listClients, followCommands, followSteps, joinApplication, monitor, readCounters];

export function startInspector(world: ClientWorld): readonly Client[] {
  const actor = new Actor(world, 'inspector');
  let rounds = 0;
  actor.repeat(PAUSE_MS_MAX, async () => {
    const { access, nowMs, random } = actor;
    rounds += 1;
    const name = `inspected:${rounds}:`;
    const usesEndpoint = random.chance(0.6);
    const connection = await actor.connect(usesEndpoint ? ENDPOINT : random.pick(access.members));
    if (connection === null) return;
    const application = { actor, connection, name, usesEndpoint, mustShow: () => actor.wasCalmSince(nowMs) };
    if (await send(application, ['CLIENT', 'SETNAME', name])) await random.pick(INSPECTIONS)(application);
    connection.close();
  });
  return [actor];
}

/** Resolves with whether it has succeeded. */
async function send({ connection }: Application, words: readonly string[]): Promise<boolean> {
  const reply = await connection.call(words, ANSWER_MS_MAX).catch(unanswered);
  return reply !== null && !(reply instanceof ErrorReply);
}

async function listClients({ actor, mustShow, name }: Application): Promise<void> {
  const { members, ...access } = actor.access;
  const nodes = await Promise.all(
    members.map((member) => clientsOf(member, { ...access, timeoutMs: ANSWER_MS_MAX })),
  );
  const count = nodes.flatMap(({ clients }) => clients).filter((client) => client.name === name).length;
  actor.require(
    count === 1 || (count === 0 && !mustShow()),
    FINDS,
    `found ${count} clients with the name ${name}`,
  );
}

async function followCommands(application: Application): Promise<void> {
  const { actor, mustShow, name } = application;
  const seen: (SeenCommand | MissedCommands)[] = [];
  const followed = new Set<string>();
  const commands = new ClusterCommands({
    ...(actor.random.chance(0.3) && { perSecondMax: 1000 }),
    onSeen: (command) => seen.push(command),
    onNotice: () => {},
    onState: (node, isFollowed) => (isFollowed ? followed.add(node) : followed.delete(node)),
  });
  actor.spawn(commands.ended);
  const { access } = actor;
  await commands.change(access);
  const isComplete = followed.size === access.members.length;
  const isDone = await send(application, ['INCR', name]);
  const own = (): SeenCommand[] =>
    seen.flatMap((each) => (each.type === 'command' && each.client.name === name ? each : []));
  const isOwed = (): boolean =>
    isDone && isComplete && mustShow() && seen.every(({ type }) => type !== 'missed');
  await actor.eventually(FINDS, () => (isOwed() && own().length === 0 ? `had not seen INCR ${name}` : null));
  await commands.change({ ...access, members: access.members.slice(1) });
  await actor.sleep(STAY_MS_MAX);
  commands.close();
  const isRight = own().every(
    ({ isError, words }, at) => at === 0 && words.join(' ') === `INCR ${name}` && !(isDone && isError),
  );
  actor.require(isRight, FINDS, `saw other commands of ${name} than it had sent`);
}

/** It is told of one node, and learns of the others from that. */
async function followSteps(application: Application): Promise<void> {
  const { actor, mustShow, name } = application;
  const { cluster, members, ...access } = actor.access;
  const first = actor.random.sample(members, 1);
  const stream = await StepStream.open({ ...access, ...cluster, members: first, timeoutMs: ANSWER_MS_MAX });
  const isDone = await send(application, ['INCR', name]);
  const isSeen = (): boolean => stream.steps.some((step) => JSON.stringify(step).includes(name));
  await actor.eventually(FINDS, () =>
    isDone && mustShow() && !isSeen() ? `had no step of INCR ${name}` : null,
  );
  for (const { id } of members) {
    const isFollowed = stream.presenceOf(id) === 'followed' && !stream.lost.includes(id);
    actor.require(isFollowed || !mustShow(), FINDS, `did not follow the steps of ${id}`);
    const steps = stream.steps.filter(({ node }) => node === id);
    const isInOrder = steps.every(({ sequence }, at) => sequence > (steps[at - 1]?.sequence ?? -1));
    actor.require(isInOrder, FINDS, `got the steps of ${id} out of order`);
  }
  stream.close();
}

function openNearApplication(actor: Actor): ClusterKeys {
  const entrances = { endpoint: ENDPOINT, nodes: actor.access.members };
  return actor.openKeys({ joinsApplication: true, entrances: async () => entrances });
}

async function joinApplication({ actor, mustShow, name, usesEndpoint }: Application): Promise<void> {
  const keys = openNearApplication(actor);
  // It may already have a connection to another node.
  if (actor.random.chance(0.5))
    await actor.call(['PUBLISH', name], () => keys.send(['PUBLISH', name, '']), ['NOT_SUPPORTED']);
  const list = await actor.call(['CLIENT', 'LIST'], () => keys.send(['CLIENT', 'LIST']), TEMPORARY_CODES);
  const isFound = !isOperatingError(list) && replyText(list).includes(`name=${name}`);
  actor.require(isFound || !usesEndpoint || !mustShow(), FINDS, `did not find the node of ${name}`);
  keys.close();
}

async function monitor(application: Application): Promise<void> {
  const { actor, mustShow, name, usesEndpoint } = application;
  const keys = openNearApplication(actor);
  let count = 0;
  const onReply = (reply: Reply): void => {
    if (!(reply instanceof PushReply) && replyText(reply).includes(`"INCR" "${name}"`)) count += 1;
  };
  const following = await actor.call(['MONITOR'], () => keys.follow(['MONITOR'], onReply), TEMPORARY_CODES);
  const isOwed = !isOperatingError(following) && usesEndpoint && (await send(application, ['INCR', name]));
  await actor.eventually(FINDS, () =>
    isOwed && mustShow() && count !== 1 ? `saw INCR ${name} ${count} times` : null,
  );
  keys.close();
}

/** The counters come from every node or from none, and never fall. */
async function readCounters({ actor, mustShow }: Application): Promise<void> {
  const { access } = actor;
  const counters = await ClusterCounters.open(access).catch(unanswered);
  const each = await counters?.readEach().catch(unanswered);
  const total = await counters?.read().catch(unanswered);
  counters?.close();
  if (!each || !total) return actor.require(!mustShow(), FINDS, 'could not read the counters');
  const isOfAll = `${each.map(({ id }) => id)}` === `${access.members.map(({ id }) => id)}`;
  const isSum = total.messagesSent >= each.reduce((sum, { messagesSent }) => sum + messagesSent, 0);
  actor.require(isOfAll && isSum, FINDS, 'got counters that are not those of the nodes');
}
