/**
 * The configurations in the log. The newest one is in force as soon as it is appended, committed or not
 * (dissertation, section 4.1). If the log is truncated, the previous one is in force again.
 *
 * The log defines who the members are. Their addresses may have changed since, so the addresses that this
 * node was started with take precedence. The addresses in the log are used only for members that joined
 * later.
 */
import { withAddresses } from '../../consensus/configuration.js';
import { invariant } from '../../consensus/invariant.js';
import type { Configuration, LogIndex, MemberAddress } from '../../consensus/types.js';

interface PlacedConfiguration {
  readonly index: LogIndex;
  readonly configuration: Configuration;
}

export class ConfigurationLog {
  /** Ascending and never empty. The first is the snapshot's, or the bootstrap configuration at index 0. */
  private placed: PlacedConfiguration[] = [];

  /** `addresses` are those this node was started with. */
  constructor(
    index: LogIndex,
    configuration: Configuration,
    private readonly addresses: readonly MemberAddress[],
  ) {
    this.reset(index, configuration);
  }

  get current(): Configuration {
    return this.newest.configuration;
  }

  /** The log index of the configuration in force; the snapshot's index, or 0, if it is older than the log. */
  get currentIndex(): LogIndex {
    return this.newest.index;
  }

  append(index: LogIndex, configuration: Configuration): void {
    invariant(index > this.currentIndex, () => `configuration ${index} does not follow ${this.currentIndex}`);
    this.placed.push({ index, configuration: withAddresses(configuration, this.addresses) });
  }

  /** Returns whether the configuration in force changed. */
  truncateFrom(index: LogIndex): boolean {
    const before = this.placed.length;
    while (this.placed.length > 1 && this.currentIndex >= index) this.placed.pop();
    return this.placed.length !== before;
  }

  /** Drops configurations that are not needed for any index from `index` on. */
  dropPrefix(index: LogIndex): void {
    let gone = 0;
    while (gone + 1 < this.placed.length && (this.placed[gone + 1]?.index ?? 0) <= index) gone += 1;
    if (gone > 0) this.placed.splice(0, gone);
  }

  reset(index: LogIndex, configuration: Configuration): void {
    this.placed = [{ index, configuration: withAddresses(configuration, this.addresses) }];
  }

  /** The configuration that was in force at `index`. */
  at(index: LogIndex): Configuration {
    for (let place = this.placed.length - 1; place >= 0; place -= 1) {
      const candidate = this.placed[place];
      if (candidate !== undefined && candidate.index <= index) return candidate.configuration;
    }
    invariant(false, () => `the configuration at ${index} is no longer known`);
  }

  /** The configuration at `index`, and all later ones. */
  since(index: LogIndex): readonly Configuration[] {
    const later = this.placed.filter((each) => each.index > index);
    return [this.at(index), ...later.map(({ configuration }) => configuration)];
  }

  /** Whether there is a configuration entry in (`after`, `upTo`]. */
  hasBetween(after: LogIndex, upTo: LogIndex): boolean {
    return this.placed.some(({ index }) => index > after && index <= upTo);
  }

  private get newest(): PlacedConfiguration {
    const newest = this.placed.at(-1);
    invariant(newest !== undefined, 'no configuration is in force');
    return newest;
  }
}
