/** State that views subscribe to, in the form that `useSyncExternalStore` expects. */
export class Observable {
  private readonly listeners = new Set<() => void>();

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };

  protected notifyListeners(): void {
    for (const listener of this.listeners) listener();
  }
}
