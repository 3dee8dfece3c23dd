import type { ListeningGateways } from '../../replica/contract/engine.js';

interface Entry {
  read(): Promise<unknown>;
  write(): Promise<unknown>;
  /** Whether etcd refuses it. Subscribers must not wait for that to end. */
  isRefused(): boolean;
}

export class GatewayListeners implements ListeningGateways {
  others: ListeningGateways['others'] = null;
  /** What the entry should say of this gateway, and what it says; null while that is unknown. */
  listens = false;
  written: boolean | null = false;

  constructor(
    readonly ownId: string,
    readonly areLocal: boolean,
    private readonly entry: Entry,
  ) {}

  get isShown(): boolean {
    return this.written === true || this.entry.isRefused();
  }

  read(): Promise<unknown> {
    return this.entry.read();
  }

  /** If the write fails, the registry repeats it. */
  async show(listens: boolean): Promise<void> {
    if (listens === this.listens) return;
    this.listens = listens;
    this.written = null;
    await this.entry.write();
  }
}
