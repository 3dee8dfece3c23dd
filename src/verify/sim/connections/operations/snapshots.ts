/** Runs `conclave snapshot`, and checks what the nodes have written and kept. */
import { hasCode } from '../../../../base/errors/user-error.js';
import { withPast } from '../../../../cluster/api/past.js';
import { type TakenSnapshots, takeSnapshots } from '../../../../cluster/transfer/in-place/take-snapshots.js';
import { Machine } from '../../../../server/past/machine.js';
import { listSnapshots, loadSnapshot } from '../../../../server/past/node-files.js';
import { simulatedMachineDisk } from '../../world/disk/machine-disk.js';
import { differing, OWN_PREFIX, stateIn } from './key-states.js';
import { demand, type Site, WITHIN_REACH } from './site.js';
import { type Terminal, TIMEOUT_MS } from './terminal.js';

const WHOLE = 'snapshots hold what was';
const NO_PROGRESS = { update: (): void => {}, clear: (): void => {} };
/** Each node has then applied a write, and ended a snapshot that this has caused. */
const SETTLING_MS = 1000;

/** Without a site, the invariants of the engine judge a snapshot when its node starts from it. */
export async function snapshot(site: Site | null, terminal: Terminal): Promise<void> {
  const { name, world } = terminal;
  const random = world.random.of(name);
  const selector = random.chance(0.6) ? 'all' : random.pick(world.plan.nodes);
  for (let left = random.pick([1, 1, 2]); left > 0; left -= 1) {
    const sinceMs = world.queue.nowMs;
    const applied = new Map(
      world.nodes.map(({ id, raft }) => [id, { raft, index: raft?.engine.store.lastApplied ?? 0 }]),
    );
    const { failed, nodes } = await take(terminal, selector);
    const [failure] = failed.filter(({ id }) =>
      world.nodes.some((node) => node.id === id && node.isDeployed),
    );
    demand(
      failure === undefined || !world.failsNoRequest || world.hasStoppedSince(sinceMs),
      'a majority fails no request',
      `${name} was told by ${failure?.id}: ${failure?.message}`,
    );
    if (site === null) continue;
    for (const { id, index } of nodes) {
      const before = applied.get(id);
      const isSameProcess = world.nodes.some(({ raft }) => raft !== null && raft === before?.raft);
      demand(
        !isSameProcess || index >= (before?.index ?? 0),
        WHOLE,
        `the snapshot of ${id} ends at ${index}, but it had applied ${before?.index}`,
      );
      await checkFile(site, terminal, id, index);
    }
  }
}

/** In a calm cluster, a snapshot must leave the one before it within reach. */
export async function checkPastIsKept(site: Site, terminal: Terminal): Promise<void> {
  const { world } = site;
  const keys = terminal.open({ nodes: null });
  const leader = world.nodes.find(({ raft }) => raft?.core.role === 'leader');
  if (leader === undefined || site.mayLackFiles) return;
  const snapshotIndex = (): number => leader.raft?.core.snapshotIndex ?? 0;
  await take(terminal, leader.id);
  await keys.send(['DEL', `${OWN_PREFIX}nothing`]);
  await terminal.sleep(SETTLING_MS);
  const revision = snapshotIndex();
  await keys.send(['DEL', `${OWN_PREFIX}nothing`]);
  if (snapshotIndex() > revision || revision < site.floor) return;
  await take(terminal, 'all');
  const options = { timeoutMs: TIMEOUT_MS };
  await withPast({ past: () => site.open(terminal, options) }, options, (past) =>
    past.open({ revision }),
  ).catch((error: unknown) => {
    demand(
      !hasCode(error, 'OUT_OF_REACH'),
      WITHIN_REACH,
      `one snapshot has put the previous one, at ${revision}, out of reach`,
    );
    throw error;
  });
}

function take({ backend }: Terminal, selector: string): Promise<TakenSnapshots> {
  return takeSnapshots(backend, selector, { timeoutMs: TIMEOUT_MS }, NO_PROGRESS);
}

async function checkFile(site: Site, { host, world }: Terminal, node: string, index: number): Promise<void> {
  if (index === 0) return;
  const disk = simulatedMachineDisk(world.nodes, host.after);
  const files = await listSnapshots(disk, `/${node}`);
  const newest = files.toSorted((one, other) => other.revision - one.revision)[0];
  demand(
    site.mayLackFiles || (newest?.revision ?? 0) >= index,
    WHOLE,
    `${node} has no snapshot of entry ${index}`,
  );
  // The node may drop the file at any time.
  const restored = newest && (await loadSnapshot(disk, newest, () => {}).catch(() => undefined));
  if (restored === undefined) return;
  await site.model.reach(restored.lastApplied);
  const wrong = differing(stateIn(new Machine(restored).store), site.model.stateAt(restored.lastApplied));
  demand(
    wrong.length === 0,
    WHOLE,
    `the snapshot of ${node} at ${restored.lastApplied} is wrong about ${wrong.join(', ')}`,
  );
}
