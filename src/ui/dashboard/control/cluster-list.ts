/** The list from which the user chooses another cluster. It takes all keys while it is open, and letters filter it. */
import type { ListedCluster } from '../../../cluster/api/clusters.js';
import { describeError } from '../../cli/error-report.js';
import type { ClusterChoice } from '../cluster-choice.js';
import type { ActingView } from './acting.js';
import { PAGE } from './key-names.js';
import { EMPTY_LINE, edit } from './line-editor.js';
import type { ClusterListState } from './view-state.js';

const REFRESH_MS = 2000;
const STEPS: ReadonlyMap<string, number> = new Map([
  ['up', -1],
  ['down', 1],
  ['pageup', -PAGE],
  ['pagedown', PAGE],
  ['home', Number.NEGATIVE_INFINITY],
  ['end', Number.POSITIVE_INFINITY],
]);

/** Those whose name or folder contains the filter. */
export function matchingClusters({ all, filter }: ClusterListState): readonly ListedCluster[] {
  const text = filter.text.trim().toLowerCase();
  return (all ?? []).filter(({ folder = '', name }) => `${name}\n${folder}`.toLowerCase().includes(text));
}

interface ListContext extends ActingView, Pick<ClusterChoice, 'list'> {
  /** The cluster that the dashboard shows. */
  readonly shown: string;
  switchTo(name: string): Promise<void>;
}

export class ClusterList {
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly context: ListContext) {}

  open(): void {
    const clusterList = { all: null, filter: EMPTY_LINE, selected: this.context.shown, failure: null };
    this.context.change({ clusterList, overlay: null });
    void this.refresh();
  }

  close(): void {
    clearTimeout(this.timer);
    if (this.state !== null) this.context.change({ clusterList: null });
  }

  press(key: string): void {
    const { state } = this;
    if (state === null) return;
    const names = matchingClusters(state).map(({ name }) => name);
    const step = STEPS.get(key);
    if (key === 'escape' || key === 'ctrl-c') this.close();
    else if (key === 'return') {
      if (names.includes(state.selected)) this.choose(state.selected);
    } else if (step === undefined) this.update({ filter: edit(state.filter, key), failure: null });
    else {
      const position = Math.max(0, Math.min(names.length - 1, names.indexOf(state.selected) + step));
      this.update({ selected: names[position] ?? state.selected, failure: null });
    }
  }

  private get state(): ClusterListState | null {
    return this.context.current().clusterList;
  }

  private choose(name: string): void {
    if (name === this.context.shown) this.close();
    else this.context.switchTo(name).catch(this.fail);
  }

  private async refresh(): Promise<void> {
    await this.context.list().then((all) => this.update({ all }), this.fail);
    clearTimeout(this.timer);
    if (this.state !== null) this.timer = setTimeout(() => void this.refresh(), REFRESH_MS);
  }

  private readonly fail = (error: unknown): void => {
    const { hint, message } = describeError(error);
    this.update({ failure: hint === null ? message : `${message}\n${hint}` });
  };

  private update(changes: Partial<ClusterListState>): void {
    if (this.state === null) return;
    const changed = { ...this.state, ...changes };
    const names = matchingClusters(changed).map(({ name }) => name);
    // If the selected cluster is deleted just before Enter, another one must not take its place.
    const movesSelection =
      (changes.filter !== undefined || this.state.all === null) && !names.includes(changed.selected);
    const selected = (movesSelection ? names[0] : undefined) ?? changed.selected;
    this.context.change({ clusterList: { ...changed, selected } });
  }
}
