/** Acts on the cluster for the keys of the dashboard, and notes each action and its result in the timeline. */

import { errorMessage, UserError } from '../../../base/errors/user-error.js';
import type { Keys } from '../../../cluster/api/keys.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { DashboardActions, NodeAction, WriteListener } from '../actions.js';
import type { ClusterState, NodeState } from '../model/cluster-state.js';
import type { DashboardStore } from '../store.js';
import type { ActionQueue } from './action-queue.js';
import { selectsShards, type ViewState } from './view-state.js';

const NO_LEADERSHIP = 'Paxos has no leader: any node can propose.';
const REPLACED = 'Nothing was done: another cluster has taken the name meanwhile.';
const UNDOING: Partial<Record<NodeAction, string>> = {
  kill: 's starts it',
  stop: 's starts it',
  pause: 'p resumes it',
  isolate: 'h heals it',
};
const RESULTING_PROCESS: Partial<Record<NodeAction, Process>> = {
  kill: 'crashed',
  stop: 'stopped',
  pause: 'paused',
  resume: 'running',
  start: 'running',
  restart: 'running',
};
/** How long the reports may take to show what an action has done to a process. */
const REPORT_MS_MAX = 2000;

type Process = NodeState['process'];

/** What the actions so far make of a process. */
interface Expectation {
  readonly process: Process;
  /** When the last of them ended, and what was reported then. */
  ended?: { readonly timeMs: number; readonly reported: Process | undefined };
}

/** The state of the view, which shows questions and progress. */
export interface ActingView {
  current(): ViewState;
  change(changes: Partial<ViewState>): void;
}

/** Resolves with the result as a sentence. It may replace the text on the screen with its progress. */
type Work = (onProgress: (text: string) => void) => Promise<string>;

/** What a key does to the selected node. */
export type KeyAction = NodeAction | 'pause or resume' | 'start or stop';

export type WithKeys = <T>(work: (keys: Keys) => Promise<T>) => Promise<T>;

export class Acting {
  /** What to do after a yes to the question on the screen. */
  private whenYes = (): void => undefined;
  /** By node. A key that toggles must reverse the key before it, whose effect may not be reported yet. */
  private readonly expected = new Map<string, Expectation>();
  private readonly running = new Set<{ readonly name: string }>();

  constructor(
    private readonly actions: DashboardActions,
    private readonly store: DashboardStore,
    private readonly view: ActingView,
    private readonly queue: ActionQueue,
  ) {}

  /** The name of an action that has begun and not ended; null if there is none. */
  get unfinished(): string | null {
    return [...this.running][0]?.name ?? null;
  }

  /** What `perform` would do, such as `pause n1`. */
  intentOf(action: KeyAction): string {
    const node = this.selectedNode();
    const isPossible = action !== 'transfer' || ENGINES[this.store.current().engine].hasLeader;
    return node !== undefined && isPossible
      ? this.describe(actionFor(action, this.processOf(node)), node.id)
      : 'do nothing';
  }

  /** Performs an action on the selected node. */
  perform(action: KeyAction): void {
    const node = this.selectedNode();
    if (node === undefined) return;
    if (action === 'transfer' && !ENGINES[this.store.current().engine].hasLeader) {
      this.store.logAction(NO_LEADERSHIP, true);
      return;
    }
    this.act(actionFor(action, this.processOf(node)), node.id);
  }

  /** Removes the selected node for good, after a question. */
  remove(): void {
    const node = this.selectedNode();
    if (node === undefined) return;
    this.ask(`Remove ${node.id} and its data for good?`, () => this.act('remove', node.id));
  }

  /** The keys of the present cluster, and never those of a namesake that replaces it while the user types. */
  keysOf(database: number): WithKeys {
    const { identity } = this.store.current();
    return (work) =>
      this.inTurn('change keys', () => this.actions.withKeys(database, work), { identity, mayBlock: true });
  }

  /** Only y means yes. */
  answer(key: string): void {
    this.view.change({ question: null });
    if (key === 'y' || key === 'Y') this.whenYes();
  }

  /** Cuts the nodes of the group off from all others. */
  partition(group: readonly string[]): void {
    this.begin(`partition ${group.join()}`, () => this.actions.partition(group));
  }

  /** Ends all injected faults. */
  healAll(): void {
    this.begin('heal all', () => this.actions.healAll());
  }

  addNode(): void {
    this.ask('Add a node to the cluster?', () =>
      this.begin('add a node', (onProgress) => this.actions.addNode(onProgress)),
    );
  }

  write(listener: { readonly sent: WriteListener; answered(): void }): void {
    const node = this.selectedNode();
    if (node === undefined) return;
    const shard = this.selectedShard();
    const work: Work = () =>
      this.actions
        .write(node.id, shard, (command, key) => listener.sent(command, key))
        .finally(() => listener.answered());
    this.enqueue('write', () => this.attempt('write', work), true);
  }

  toggleWrites(): void {
    const { actions, store, view } = this;
    const { writingThrough } = view.current();
    const node = writingThrough === null ? (this.selectedNode()?.id ?? null) : null;
    if (node === writingThrough) return;
    view.change({ writingThrough: node });
    const shard = store.current().opened?.shard?.id;
    const place =
      store.current().shards === null ? '' : ` to ${shard === undefined ? 'every shard' : `shard ${shard}`}`;
    this.enqueue(`${node === null ? 'stop' : 'start'} continuous writes`, async () => {
      store.logAction(
        node === null ? 'continuous writes stopped' : `continuous writes${place} started through ${node}`,
      );
      actions.setSteadyWrites(node, (text, failed) => store.logAction(text, failed), shard);
    });
  }

  ask(question: string, whenYes: () => void): void {
    const { identity } = this.store.current();
    // The question was about a key or node of this cluster, not about its namesake in a later one.
    this.whenYes = (): void =>
      this.store.current().identity === identity ? whenYes() : this.store.logAction(REPLACED, true);
    this.view.change({ question });
  }

  private selectedNode(): NodeState | undefined {
    const { selected } = this.view.current();
    return this.store.current().nodes.find(({ id }) => id === selected);
  }

  private processOf({ id, process: reported }: NodeState): Process {
    const { ended, process = reported } = this.expected.get(id) ?? {};
    if (ended === undefined) return process;
    return ended.reported === reported && performance.now() - ended.timeMs < REPORT_MS_MAX
      ? process
      : reported;
  }

  /** The opened shard, or the selected one while the user sees it. */
  private selectedShard(): ShardId | undefined {
    const [state, ui] = [this.store.current(), this.view.current()];
    return selectsShards(state, ui) ? ui.shard : state.opened?.shard?.id;
  }

  private describe(action: NodeAction, node: string): string {
    const shard = this.selectedShard();
    const place = shard === undefined ? '' : ` of shard ${shard}`;
    return action === 'transfer' ? `transfer leadership${place} to ${node}` : `${action} ${node}`;
  }

  private act(action: NodeAction, node: string): void {
    const shard = this.selectedShard();
    const undoing = action in UNDOING ? `; ${UNDOING[action]}` : '';
    const process = RESULTING_PROCESS[action];
    const expectation: Expectation | undefined = process && { process };
    if (expectation !== undefined) this.expected.set(node, expectation);
    this.begin(this.describe(action, node), async () => {
      try {
        return (await this.actions.perform(action, node, shard)) + undoing;
      } catch (error) {
        if (this.expected.get(node) === expectation) this.expected.delete(node);
        throw error;
      } finally {
        const reported = this.store.current().nodes.find(({ id }) => id === node)?.process;
        if (expectation !== undefined) expectation.ended = { timeMs: performance.now(), reported };
      }
    });
  }

  /** Logged when it begins and again when it is done, so that its effects appear below the first entry. */
  private begin(text: string, work: Work): void {
    this.enqueue(text, () => {
      this.store.logAttempt(text);
      return this.attempt(text, work);
    });
  }

  private enqueue(name: string, work: () => Promise<void>, mayBlock = false): void {
    const { identity } = this.store.current();
    this.inTurn(name, work, { identity, mayBlock }).catch((error: unknown) => {
      this.expected.clear();
      this.store.logAction(errorMessage(error), true);
    });
  }

  /** Rejects if the cluster with this `identity` has been replaced by the time that the work has its turn. */
  private inTurn<T>(
    name: string,
    work: () => Promise<T>,
    { identity, mayBlock }: Pick<ClusterState, 'identity'> & { readonly mayBlock: boolean },
  ): Promise<T> {
    const checked = (): Promise<T> =>
      this.store.current().identity === identity
        ? work()
        : Promise.reject(new UserError('PRECONDITION_FAILED', REPLACED));
    return this.queue.run(name, checked, { mayBlock });
  }

  /** Shows that the work runs, and logs its result. Never rejects. */
  attempt(busy: string, work: Work): Promise<void> {
    const { store, view } = this;
    let shown = busy;
    /** Does nothing while a later action is shown. */
    const show = (text: string | null): void => {
      if (view.current().busy === shown) view.change({ busy: text });
      shown = text ?? shown;
    };
    const action = { name: busy };
    this.running.add(action);
    view.change({ busy });
    return work(show)
      .then(
        (text) => store.logAction(text),
        (error: unknown) => store.logAction(errorMessage(error), true),
      )
      .finally(() => {
        this.running.delete(action);
        show(null);
      });
  }
}

/** Resolves a toggle by the state of the process. */
function actionFor(action: KeyAction, process: Process): NodeAction {
  if (action === 'pause or resume') return process === 'paused' ? 'resume' : 'pause';
  if (action !== 'start or stop') return action;
  return process === 'running' || process === 'paused' ? 'stop' : 'start';
}
