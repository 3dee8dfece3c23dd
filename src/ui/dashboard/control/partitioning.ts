/** The mode in which the user chooses the nodes that a partition cuts off from all others. */
import type { DashboardStore } from '../store.js';
import type { ActingView } from './acting.js';

interface Sides {
  /** The chosen nodes. */
  readonly group: readonly string[];
  readonly others: readonly string[];
  /** Whether there are nodes on both sides, so that there is something to cut. */
  readonly canCut: boolean;
}

/** Nodes may join or leave the cluster while the user chooses. */
export function sidesOf(nodes: readonly { readonly id: string }[], chosen: readonly string[]): Sides {
  const ids = nodes.map(({ id }) => id);
  const group = ids.filter((id) => chosen.includes(id));
  const others = ids.filter((id) => !chosen.includes(id));
  return { group, others, canCut: group.length > 0 && others.length > 0 };
}

export class Partitioning {
  constructor(
    private readonly store: DashboardStore,
    private readonly view: ActingView,
    private readonly begin: (group: readonly string[]) => void,
  ) {}

  /** The selected node is in the group at first. A frozen screen may lack nodes to choose, so it continues. */
  open(): void {
    this.view.change({ group: [this.view.current().selected], overlay: null, frozen: null });
  }

  close(): void {
    this.view.change({ group: null });
  }

  /** Adds the node to the group, or removes it. */
  toggle(node: string): void {
    const group = this.view.current().group ?? [];
    this.view.change({
      group: group.includes(node) ? group.filter((one) => one !== node) : [...group, node],
    });
  }

  toggleSelected(): void {
    this.toggle(this.view.current().selected);
  }

  /** Continues if there is nothing to cut yet, which the screen explains. */
  cut(): void {
    const { canCut, group } = sidesOf(this.store.current().nodes, this.view.current().group ?? []);
    if (!canCut) return;
    this.close();
    this.begin(group);
  }
}
