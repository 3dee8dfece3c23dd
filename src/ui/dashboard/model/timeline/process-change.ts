/**
 * No node can report its own crash or pause. The dashboard notices such a change only when it next looks at the process, and by then
 * others may have reported the effects. The change lies between two looks, and before the first of those effects, whose time it takes.
 * A start is similar: a node reports it once it is ready, but accepts the connections of its peers before that.
 */
import { ledReport, type NodeState, raftReport } from '../cluster-state.js';
import { noted } from './notes.js';
import type { Account, Tone } from './timeline-entry.js';

/** On a busy machine, the system may show a process as running for this long after it has closed its connections. */
const DYING_MS_MAX = 1000;
const ELECTION_KINDS: ReadonlySet<string> = new Set([
  'leaderless',
  'pre-vote',
  'election',
  'leader',
  'group leader',
]);

/** Up to this time, the process was certainly in the state that the node shows. Null if its changes are reported as they happen. */
export function unchangedUntilMs({ lookedMs, pid, process, reportMs }: NodeState): number | null {
  if (pid === null) return null;
  return process === 'running' ? Math.max(reportMs, lookedMs - DYING_MS_MAX) : lookedMs;
}

/** The note for a change of a node's process; null if nothing changed, or if the node reports it itself. */
export function processChange(before: NodeState, after: NodeState): Account | null {
  const { id, lookedMs, pid, process } = after;
  const isLeading = ledReport(before)?.role === 'leader' || Boolean(raftReport(before)?.sharding);
  // A node that stops in order hands over its leadership while it still runs.
  const isSudden = before.process === 'running' && (process === 'crashed' || process === 'paused');
  const note = (kind: string, tone: Tone, text: string): Account => ({
    ...noted(kind, id, lookedMs, tone, text),
    ...(tone === 'good' ? { found: id } : { lost: id }),
    noticed: {
      afterMs: unchangedUntilMs(before) ?? lookedMs,
      mayHaveLed: isSudden && isLeading,
    },
  });
  if (before.pid !== null && pid !== null && before.pid !== pid) {
    // Nobody has looked between the two processes, so only the node's own last words can tell how the first one ended.
    const ended = note('replaced', 'trouble', `${id} ended, and has a new process`);
    return { ...ended, toText: (parts) => (parts.isPlanned ? `${id} stopped` : ended.toText(parts)) };
  }
  if (before.process === process || before.process === 'unknown') return null;
  if (process === 'crashed') return note('crashed', 'trouble', `${id} crashed: its process is gone`);
  if (process === 'stopped') return note('stopped', 'stop', `${id} stopped`);
  if (process === 'paused') return note('paused', 'trouble', `${id} is paused: its process is frozen`);
  return before.process === 'paused' ? note('resumed', 'good', `${id} resumed`) : null;
}

/** Moves a change of a process up to its first effect among `accounts`. Other accounts stay as they are. */
export function beforeItsEffects(change: Account, accounts: readonly Account[]): Account {
  const { noticed, orderMs } = change;
  if (noticed === undefined) return change;
  const between = accounts.filter((one) => one.orderMs > noticed.afterMs && one.orderMs < orderMs);
  const effects = effectsOf(change, between);
  return effects.length === 0 ? change : { ...change, orderMs: firstMs(effects) };
}

function effectsOf(change: Account, accounts: readonly Account[]): readonly Account[] {
  if (change.kind === 'nodeStarted') return effectsOfStarting(change, accounts);
  return change.kind === 'resumed' ? effectsOfResuming(change, accounts) : effectsOfLoss(change, accounts);
}

/** The new process and its peers connect. The connections of the previous one do not count. */
function effectsOfStarting({ node }: Account, accounts: readonly Account[]): readonly Account[] {
  const ofPrevious = accounts.filter(
    (one) => one.lost === node || (one.kind === 'nodeStarted' && one.node === node),
  );
  const previousMs = lastMs(ofPrevious);
  return accounts.filter(
    (one) => one.kind === 'up' && one.orderMs > previousMs && (one.found === node || one.reporter === node),
  );
}

/** The process reports events again, and actions that waited for it complete. */
function effectsOfResuming({ node }: Account, accounts: readonly Account[]): readonly Account[] {
  const attemptMs = lastAttemptMs(accounts);
  return accounts.filter(
    (one) =>
      one.reporter === node ||
      (one.orderMs > attemptMs && (one.kind === 'action' || (one.kind === 'up' && one.found === node))),
  );
}

/** Peers lose their connections, and replace a leader. The next process of the node may even have started already. */
function effectsOfLoss({ node, noticed }: Account, accounts: readonly Account[]): readonly Account[] {
  const own = accounts.filter(({ reporter }) => reporter === node);
  const starts = own.filter(({ kind }) => kind === 'nodeStarted');
  const startMs = firstMs(starts);
  const aliveMs = lastMs(own.filter(({ orderMs }) => orderMs < startMs));
  // An election can have other causes, so it does not move the change above what the user did to bring it about.
  const attemptMs = lastAttemptMs(accounts);
  const isEffect = ({ kind, lost, orderMs }: Account): boolean =>
    kind === 'down'
      ? lost === node
      : noticed?.mayHaveLed === true && ELECTION_KINDS.has(kind) && orderMs > attemptMs;
  return [...starts, ...accounts.filter((one) => one.orderMs > aliveMs && isEffect(one))];
}

function lastAttemptMs(accounts: readonly Account[]): number {
  return lastMs(accounts.filter(({ kind }) => kind === 'attempt' || kind === 'command'));
}

function firstMs(accounts: readonly Account[]): number {
  return Math.min(...accounts.map(({ orderMs }) => orderMs));
}

function lastMs(accounts: readonly Account[]): number {
  return Math.max(...accounts.map(({ orderMs }) => orderMs));
}
