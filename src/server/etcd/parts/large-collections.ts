/** Creates what a gateway needs to store large collections in parts. `keys/head.ts` and `part-layout.ts` describe the format. */
import type { Host } from '../../replica/contract/host.js';
import type { KeyCache } from '../keys/key-cache.js';
import type { KeyNames } from '../keys/key-names.js';
import type { RangePages } from '../reads/range-pages.js';
import { DraftWriter } from './drafts.js';
import { PartCollector } from './part-collector.js';
import { PART_SETTINGS, PartNames, type PartSettings } from './part-layout.js';
import { PartLoader } from './part-loader.js';
import { PartPlanner } from './part-planner.js';
import { type Neighbours, PrefixMark } from './prefix-mark.js';

interface Dependencies {
  readonly pages: RangePages;
  readonly names: KeyNames;
  readonly cache: KeyCache;
  readonly neighbours: Neighbours;
  readonly host: Pick<Host, 'defer' | 'log' | 'nowMs' | 'randomBytes'>;
  readonly wake: () => void;
}

export class LargeCollections {
  readonly names: PartNames;
  readonly mark: PrefixMark;
  readonly loader: PartLoader;
  readonly planner: PartPlanner;
  readonly drafts: DraftWriter;
  readonly collector: PartCollector;
  /** When parts were last fetched or stored. Writes that wait for that are not overdue. */
  progressMs: number = Number.NEGATIVE_INFINITY;

  constructor(
    { cache, host, names, neighbours, pages, wake }: Dependencies,
    settings: PartSettings = PART_SETTINGS,
  ) {
    const onProgress = (): void => {
      this.progressMs = host.nowMs();
    };
    this.names = new PartNames(names, host);
    this.mark = new PrefixMark(pages, this.names.enabled, neighbours, host, wake);
    this.loader = new PartLoader(pages, host, this.names, cache, onProgress);
    this.planner = new PartPlanner(names, this.names, settings, this.mark);
    this.drafts = new DraftWriter(pages, this.names, { ...settings, onProgress });
    this.collector = new PartCollector(pages, this.names, host, settings.sweepMs);
  }

  tick(): void {
    this.mark.checkIfDue();
    if (this.mark.exists) this.collector.tick();
  }
}
