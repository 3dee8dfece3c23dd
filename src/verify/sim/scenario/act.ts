/** Carries out one step of a scenario. */
import { formatCount } from '../../../base/text/count.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import { addressOf } from '../faults/membership-goal.js';
import type { Flight, ScenarioCluster } from './cluster/scenario-cluster.js';
import { leaderIn } from './frame.js';
import type { Action, MessageFilter, NodeSelector } from './language/scenario.js';
import { badLine } from './language/words.js';
import { settle, timeOut } from './timers.js';

const CHOICES_SHOWN_MAX = 8;

type Of<Field extends string> = Extract<Action, Record<Field, unknown>>;

/** Throws a usage error, before it changes anything, if the step is impossible now. */
export async function act(cluster: ScenarioCluster, action: Action): Promise<void> {
  cluster.sent = [];
  if ('filter' in action) await onMessages(cluster, action);
  else if ('nodes' in action) await onNodes(cluster, action);
  else if (action.type === 'request') await request(cluster, action);
  else if (action.type === 'members') await changeMembers(cluster, action);
  else if (action.type === 'transfer') await transfer(cluster, action);
  else if (action.type === 'partition') partition(cluster, action);
  else if (action.type === 'switch') cluster.rules[action.rule] = action.isOn;
  else await settleAndTell(cluster, action);
  await cluster.rest();
}

/** If no event tells what the step did, its messages do. */
async function settleAndTell(cluster: ScenarioCluster, { kinds }: Of<'kinds'>): Promise<void> {
  const before = [...cluster.flights];
  await settle(cluster, kinds);
  const { flights, notes, sent } = cluster;
  if (!notes.isEmpty) return;
  const arrived = [...before, ...sent].filter((each) => !flights.includes(each) && !cluster.isCut(each));
  const names = [...new Set(arrived.map(({ kind }) => kind))].join(', ');
  notes.add(
    'event',
    names === '' ? 'no message arrived' : `${formatCount(arrived.length, 'message')} arrived: ${names}`,
  );
  for (const { id } of cluster.deployed) {
    cluster.sent = sent.filter((each) => each.from === id && flights.includes(each));
    noteSent(cluster, id);
  }
}

async function onMessages(cluster: ScenarioCluster, { filter, type }: Of<'filter'>): Promise<void> {
  const flights = pick(cluster, filter, type === 'deliver');
  for (const flight of flights) {
    if (type === 'drop') cluster.drop(flight);
    else if (type === 'duplicate') cluster.flights.push({ ...flight });
    // A node may have failed meanwhile, and its messages are gone then.
    else if (cluster.flights.includes(flight)) await cluster.deliver(flight);
  }
  const [{ from, label, to }] = flights;
  const { notes, sent } = cluster;
  const outcome = { deliver: 'arrived', drop: 'lost', duplicate: 'duplicated' }[type];
  if (flights.length > 1) notes.lead(`${formatCount(flights.length, 'message')} ${outcome}`);
  else if (type !== 'deliver') notes.lead(`${outcome}: ${label} from ${from} to ${to}`);
  else notes.lead(`${to} got ${label}${sent.length === 0 ? '' : `, and sent ${sentText(cluster, from)}`}`);
}

function pick(
  cluster: ScenarioCluster,
  filter: MessageFilter,
  mustArrive: boolean,
): readonly [Flight, ...Flight[]] {
  const { from, kinds, nth, to } = filter;
  const matching = cluster.flights.filter(
    (each) =>
      (from ?? each.from) === each.from &&
      (to ?? each.to) === each.to &&
      (kinds?.includes(each.kind) ?? true),
  );
  const possible = matching.filter((each) => !mustArrive || !cluster.isCut(each));
  const [first, ...others] = nth === 'all' ? possible : possible.slice(nth - 1, nth);
  if (first !== undefined) return [first, ...others];
  if (possible.length < matching.length)
    throw badLine('The partition holds this message back.', 'Heal the partition first, or drop the message.');
  const choices = cluster.flights.map((each) => `${each.from} ${each.to} ${each.kind}`);
  if (choices.length === 0)
    throw badLine('No message is in flight.', 'A timeout or a request makes a node send some.');
  const more = choices.length > CHOICES_SHOWN_MAX ? ' and more' : '';
  throw badLine(
    'No such message is in flight.',
    `Choices: ${choices.slice(0, CHOICES_SHOWN_MAX).join(', ')}${more}.`,
  );
}

/** As in `append 2 t1 to n2, n3`. An answer to `asker` needs no address. */
function sentText(cluster: ScenarioCluster, asker: NodeId | null): string {
  const texts = [...new Set(cluster.sent.map(({ label }) => label))].map((label) => {
    const flights = cluster.sent.filter((flight) => flight.label === label);
    const to = flights.map((flight) => flight.to).join(', ');
    const lost = flights
      .filter((flight) => cluster.isCut(flight))
      .map((flight) => flight.to)
      .join(', ');
    if (lost === '') return to === asker ? label : `${label} to ${to}`;
    return `${label} to ${to} (${flights.length === 1 ? 'lost' : `lost on the way to ${lost}`})`;
  });
  return texts.join('; ');
}

function noteSent(cluster: ScenarioCluster, node: NodeId): void {
  if (cluster.sent.length > 0) cluster.notes.did(node, `sent ${sentText(cluster, null)}`);
  cluster.sent = [];
}

async function onNodes(cluster: ScenarioCluster, { nodes, type }: Of<'nodes'>): Promise<void> {
  const named = select(cluster, nodes);
  const ids = named.filter((id) => type === 'restart' || cluster.isUp(id) !== (type === 'start'));
  if (ids.length === 0 && type === 'start')
    throw badLine(`Already running: ${named.join(', ')}.`, 'Use restart, or kill first.');
  if (ids.length === 0) requireUp(cluster, named[0] ?? '');
  const follower = ids.find((id) => cluster.node(id).raft?.core.role !== 'leader');
  if (type === 'heartbeat' && follower !== undefined)
    throw badLine(
      `${follower} is not a leader.`,
      'Only a leader sends heartbeats. To elect one, use timeout and settle.',
    );
  for (const id of ids) {
    const node = cluster.node(id);
    if (type === 'timeout') await timeOut(cluster, id);
    if (type === 'heartbeat') await cluster.inNode(id, () => node.raft?.repeatMessages());
    if (type === 'snapshot') await takeSnapshot(cluster, id);
    if (type === 'kill' || type === 'restart') node.kill();
    if (type === 'start' || type === 'restart') node.start();
    await cluster.rest();
    if (type === 'heartbeat' || (type === 'timeout' && !ENGINES[cluster.engine].hasLeader))
      noteSent(cluster, id);
  }
}

async function request(cluster: ScenarioCluster, { at, label, words }: Of<'words'>): Promise<void> {
  const id = target(cluster, at);
  await cluster.request(id, label, words);
  noteSent(cluster, id);
  if (cluster.notes.isEmpty) cluster.notes.add('event', `the request waits at ${id}`);
}

async function changeMembers(cluster: ScenarioCluster, { at, change }: Of<'change'>): Promise<void> {
  const id = target(cluster, at);
  const [promote, demote, remove] = [change.promote, change.demote, change.remove].map((each) =>
    select(cluster, each),
  );
  const unnamed = change.add.find((name) => !/^n\d$/.test(name));
  if (unnamed !== undefined)
    throw badLine(`A new node cannot be called "${unnamed}".`, 'Use a name such as n4.');
  const changed = {
    add: change.add.map((id) => addressOf(id)),
    promote: promote ?? [],
    demote: demote ?? [],
    remove: remove ?? [],
  };
  const text = Object.entries(change).flatMap(([verb, ids]) =>
    ids.length === 0 ? [] : `${verb} ${ids.join(',')}`,
  );
  for (const name of change.add) if (!cluster.node(name).isDeployed) cluster.node(name).deploy();
  await cluster.rest();
  // A leader judges at its ticks whether a learner has caught up: one ends a round that was slow, and the next measures a new one.
  if (changed.promote.length > 0 && cluster.node(id).raft?.core.role === 'leader')
    for (let ticks = 0; ticks < 2; ticks += 1) await cluster.tick(id);
  const answer = cluster.clients.begin(text.join(', '), id, null);
  await cluster.inNode(id, () => cluster.node(id).replica?.engine.changeMembers?.(changed, answer));
}

async function takeSnapshot(cluster: ScenarioCluster, id: NodeId): Promise<void> {
  const { raft } = cluster.node(id);
  if (raft === null) return;
  const { core, keeper } = raft;
  if (core.appliedIndex <= core.snapshotIndex)
    cluster.notes.did(id, 'had applied nothing new to take a snapshot of');
  await cluster.finish(id, keeper.writeIfNew());
  await cluster.inNode(id, () => keeper.compact());
}

async function transfer(cluster: ScenarioCluster, { at, to }: Of<'to'>): Promise<void> {
  const id = target(cluster, at ?? 'leader');
  const [successor = to] = select(cluster, [to]);
  const answer = cluster.clients.begin(`transfer ${successor}`, id, null);
  await cluster.inNode(id, () => cluster.node(id).raft?.engine.transferLeadership(successor, answer));
  noteSent(cluster, id);
}

function partition(cluster: ScenarioCluster, action: Of<'groups'>): void {
  const groups = action.groups.map((group) => select(cluster, group));
  const named = groups.flat();
  const twice = named.find((id, at) => named.indexOf(id) !== at);
  if (twice !== undefined) throw badLine(`${twice} is in two groups.`, 'Name each node at most once.');
  if (groups[0]?.length === cluster.deployed.length)
    throw badLine('All nodes are in one group.', 'Leave out at least one node, or use heal.');
  cluster.groups = groups;
}

/** Without a choice, a request goes to the leader, or else to the first running node. */
function target(cluster: ScenarioCluster, at: NodeSelector | null): NodeId {
  const running = cluster.deployed.find(({ id }) => cluster.isUp(id))?.id ?? 'n1';
  const [id = running] = at === null ? [leaderIn(cluster.nodeViews()) ?? running] : select(cluster, [at]);
  requireUp(cluster, id);
  return id;
}

function requireUp(cluster: ScenarioCluster, id: NodeId): void {
  if (!cluster.isUp(id)) throw badLine(`${id} is down.`, `Start it first: start ${id}`);
}

function select(cluster: ScenarioCluster, selectors: readonly NodeSelector[]): readonly NodeId[] {
  const all = cluster.deployed.map(({ id }) => id);
  const hint = `Choices: ${all.join(', ')}.`;
  const selected = selectors.flatMap((selector) => {
    if (selector === 'all') return all;
    if (all.includes(selector)) return [selector];
    if (selector !== 'leader' && selector !== 'followers')
      throw badLine(`There is no node ${selector}.`, hint);
    const leader = leaderIn(cluster.nodeViews());
    if (leader === null) throw badLine('There is no leader.', hint);
    if (all.length === 1 && selector === 'followers') throw badLine('There are no followers.', hint);
    return all.filter((id) => (id === leader) === (selector === 'leader'));
  });
  return [...new Set(selected)];
}
