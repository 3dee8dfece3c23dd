/**
 * The store and the controller of the cluster that is shown. A switch replaces both, and everything that they hold, so no input or
 * state of one cluster can reach another.
 */
import { type ClusterChoice, closeCluster, type OpenedCluster } from './cluster-choice.js';
import type { Arrival } from './control/cluster-switch.js';
import { Controller, type ControllerParts } from './control/controller.js';
import { History } from './model/history.js';
import { Observable } from './observable.js';
import { Recording } from './replay/recording.js';
import { type Caption, NO_CAPTION } from './source.js';
import { DashboardStore } from './store.js';

export interface SessionOptions
  extends Omit<ControllerParts, 'actions' | 'commandLine' | 'onAnswer' | 'store' | 'switching'> {
  /** The text of a tour or replay under the header. */
  readonly caption?: (store: DashboardStore, controller: Controller) => Caption;
  /** Omitted if the dashboard cannot switch. */
  readonly clusters?: ClusterChoice;
  /** Called when another cluster is shown. */
  readonly onSwitch?: (name: string) => void;
}

interface Shown {
  readonly store: DashboardStore;
  readonly controller: Controller;
  readonly caption: Caption;
  close(): void;
}

export class DashboardSession extends Observable {
  private shown: Shown;

  constructor(
    first: OpenedCluster,
    private readonly options: SessionOptions,
  ) {
    super();
    this.shown = this.start(first);
  }

  readonly current = (): Shown => this.shown;

  close(): void {
    this.shown.close();
  }

  private start(cluster: OpenedCluster): Shown {
    const { caption: captionOf, clusters, replay } = this.options;
    const { actions, commandLine, source } = cluster;
    const store = new DashboardStore(
      source,
      replay ? new Recording(replay.fromMs, replay.toMs) : new History(),
    );
    const stop = store.start();
    const onAnswer: ControllerParts['onAnswer'] = (answered) => caption.onAnswer?.(answered);
    const switching = clusters && { clusters, show: this.show };
    const controller = new Controller({ ...this.options, actions, commandLine, onAnswer, store, switching });
    const caption = captionOf?.(store, controller) ?? NO_CAPTION;
    const close = (): void => {
      controller.close();
      stop();
      closeCluster(cluster);
    };
    return { store, controller, caption, close };
  }

  private readonly show = (cluster: OpenedCluster, arrival: Arrival): void => {
    this.shown.close();
    this.shown = this.start(cluster);
    this.shown.controller.arrive(arrival);
    this.options.onSwitch?.(cluster.source.membership.cluster);
    this.notifyListeners();
  };
}
