/** Switches to another cluster. Until that has succeeded or failed, no one knows which cluster a key would reach, so keys are dropped. */
import { InterruptedError } from '../../../base/errors/interrupted.js';
import { type ClusterChoice, closeCluster, type OpenedCluster } from '../cluster-choice.js';
import type { ActingView } from './acting.js';
import { SECOND_LETTER_MS } from './first-letters.js';
import type { View } from './view-state.js';

export const DISCARDED = 'What you typed ahead was discarded.';

/** All that the next cluster's dashboard learns from this one. */
export interface Arrival {
  readonly view: View;
  readonly isPromptOpen: boolean;
  /** Sentences about what the switch has ended. */
  readonly notices: readonly string[];
}

export interface Switching {
  readonly clusters: ClusterChoice;
  /** Closes the present cluster, and shows the other one. */
  readonly show: (cluster: OpenedCluster, arrival: Arrival) => void;
}

interface SwitchRequest {
  readonly isAtPrompt: boolean;
  /** Input waits behind the line that has asked for the switch. */
  readonly hasInputAhead: boolean;
}

interface PresentCluster extends ActingView {
  readonly name: string;
  /** Throws if it cannot be left now. */
  prepare(isAtPrompt: boolean): void;
}

export class ClusterSwitch {
  /** Null unless a switch is under way. */
  private cancel: (() => void) | null = null;
  /** Resolves once the user has stopped typing; null if no key was dropped. */
  private pause: Promise<void> | null = null;

  constructor(
    private readonly switching: Switching,
    private readonly present: PresentCluster,
  ) {}

  /** Takes every key during a switch. */
  takes(key: string): boolean {
    if (this.cancel === null || key === 'ctrl-z') return false;
    if (key === 'escape' || key === 'ctrl-c') this.cancel();
    else this.awaitPause();
    return true;
  }

  /** Rejects with the reason if the present cluster stays. */
  async to(name: string, { hasInputAhead, isAtPrompt }: SwitchRequest): Promise<void> {
    const { present, switching } = this;
    this.pause = null;
    present.prepare(isAtPrompt);
    if (hasInputAhead) this.awaitPause();
    present.change({ switchingTo: name });
    const opening = switching.clusters.open(name);
    const cancelled = new Promise<never>((_, reject) => {
      this.cancel = () => reject(new InterruptedError(`Cancelled; "${present.name}" is still shown.`));
    });
    try {
      const cluster = await Promise.race([opening.finally(() => this.typingEnded()), cancelled]);
      switching.show(cluster, this.arrival(isAtPrompt));
    } catch (error) {
      opening.then(closeCluster, () => undefined);
      throw error;
    } finally {
      this.cancel = null;
      present.change({ switchingTo: null });
    }
  }

  /** Whether the latest switch has dropped keys. */
  get hasDropped(): boolean {
    return this.pause !== null;
  }

  close(): void {
    this.cancel?.();
  }

  private arrival(isPromptOpen: boolean): Arrival {
    const { view, writingThrough } = this.present.current();
    const notices = [
      ...(writingThrough === null ? [] : ['The continuous writes have stopped.']),
      ...(this.hasDropped ? [DISCARDED] : []),
    ];
    return { view, isPromptOpen, notices };
  }

  private awaitPause(): void {
    this.pause = new Promise((resolve) => setTimeout(resolve, SECOND_LETTER_MS));
  }

  /** The rest of a line whose beginning was dropped could be another command, or keys that kill a node. */
  private async typingEnded(): Promise<void> {
    for (let awaited = null; awaited !== this.pause; await awaited) awaited = this.pause;
  }
}
