/** The listeners of a feed of changes. */
import type { ChangeFeed, ChangeListener, Commit } from './change.js';

export class ChangeListeners implements ChangeFeed {
  private readonly listeners = new Set<ChangeListener>();

  /** `isLive`: whether the source already reports every change. */
  constructor(public isLive: boolean) {}

  get isEmpty(): boolean {
    return this.listeners.size === 0;
  }

  subscribe(listener: ChangeListener): () => void {
    this.listeners.add(listener);
    if (this.isLive) listener.live?.();
    return () => void this.listeners.delete(listener);
  }

  changed(commit: Commit): void {
    for (const listener of this.listeners) listener.changed(commit);
  }

  missed(): void {
    for (const listener of this.listeners) listener.missed();
  }

  poll(): void {
    for (const listener of [...this.listeners]) listener.poll?.();
  }

  setLive(isLive: boolean): void {
    this.isLive = isLive;
    if (isLive) for (const listener of [...this.listeners]) listener.live?.();
  }
}
