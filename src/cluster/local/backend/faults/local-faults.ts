/** The faults of a cluster on this machine. */

import { UserError } from '../../../../base/errors/user-error.js';
import { strikesReply } from '../../../../contracts/faults/command-rule.js';
import { faultNamesOf, freeAlias } from '../../../../contracts/faults/fault-ids.js';
import type { FaultPlan } from '../../../../contracts/faults/fault-kind.js';
import type { FaultIdentity, FaultReport } from '../../../../contracts/faults/journal.js';
import { isForEveryNode, type NodeFault, needsOwnData } from '../../../../contracts/faults/node-fault.js';
import { sidesOf } from '../../../../contracts/faults/partition-sides.js';
import type { SavedFault } from '../../../../contracts/faults/saved-fault.js';
import { PROXY_WORD } from '../../../../contracts/members/proxy-name.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import { clusterOption } from '../../../api/clusters.js';
import type { ClusterFault, FaultControl, HealChoice } from '../../../api/faults/fault-control.js';
import { applyFaults, withFaultsLock } from '../../processes/apply-faults.js';
import { refuseOldProcesses } from '../../processes/old-processes.js';
import { type ClusterRecord, idsOf, roleIn } from '../../registry/cluster-record.js';
import {
  readFaults,
  readJournal,
  removeFault,
  removeOldJournals,
  takeFaultId,
  writeFault,
} from '../../registry/fault-files.js';
import type { Home } from '../../registry/home.js';

interface FaultAtNode extends SavedFault {
  readonly node: string;
}

export class LocalFaults implements FaultControl {
  constructor(
    private readonly home: Home,
    private readonly record: ClusterRecord,
  ) {}

  async begin({ forMs, parts, slot, text }: FaultPlan): Promise<ClusterFault> {
    const all = [...parts.values()].flat();
    if (all.some(needsOwnData)) requireOwnData(this.record);
    await refuseOldProcesses(this.home, this.record);
    // A plan leaves out nodes that are still joining.
    const shared = [...parts.values()][0]?.filter(isForEveryNode) ?? [];
    const partsAt = (node: string): readonly NodeFault[] => parts.get(node) ?? shared;
    return this.change('fault', async () => {
      const before = this.read();
      const replaced = before.filter((fault) => fault.slot === slot);
      const id = takeFaultId(
        this.home,
        this.record.name,
        before.map((fault) => fault.id),
      );
      const names = faultNamesOf(id, freeAlias(before));
      const sinceMs = Date.now();
      const untilMs = forMs === null ? null : sinceMs + forMs;
      const ids = idsOf(this.record);
      const nodes = ids.filter((node) => partsAt(node).length > 0);
      for (const node of nodes) {
        const saved = { ...names, text, slot, sinceMs, untilMs, parts: partsAt(node) };
        writeFault(this.home, this.record.name, node, saved);
      }
      this.remove(replaced);
      removeOldJournals(this.home, this.record.name, [...before, { id, sinceMs }]);
      await this.apply([...nodes, ...replaced.map(({ node }) => node)]);
      return this.describe({ ...names, text, nodes, sinceMs, untilMs }, all, partsAt);
    });
  }

  async list(): Promise<readonly ClusterFault[]> {
    return this.grouped(this.read());
  }

  async journal(fault: FaultIdentity): Promise<FaultReport> {
    return readJournal(this.home, this.record.name, fault);
  }

  heal({ ids, nodes }: HealChoice): Promise<readonly ClusterFault[]> {
    return this.change('fault heal', async () => {
      const all = this.read();
      const concerned = all.filter(({ node }) => nodes?.includes(node) ?? true).map(({ id }) => id);
      const healed = all.filter(({ id }) => concerned.includes(id) && (ids?.includes(id) ?? true));
      this.remove(healed);
      await this.apply(healed.map(({ node }) => node));
      const described = this.grouped(healed);
      removeOldJournals(this.home, this.record.name, this.read());
      return described;
    });
  }

  /** One entry for each fault, in the order in which they began. */
  private grouped(faults: readonly FaultAtNode[]): readonly ClusterFault[] {
    const byId = new Map(faults.map((fault) => [fault.id, fault]));
    return [...byId.values()]
      .map((saved) => {
        const own = faults.filter((fault) => fault.id === saved.id);
        const nodes = own.map(({ node }) => node);
        const partsAt = (node: string): readonly NodeFault[] =>
          own.find((fault) => fault.node === node)?.parts ?? [];
        return this.describe({ ...saved, nodes }, saved.parts, partsAt);
      })
      .sort((one, other) => one.sinceMs - other.sinceMs);
  }

  private describe(
    { alias, id, nodes, sinceMs, text, untilMs }: ClusterFault,
    parts: readonly NodeFault[],
    partsAt: (node: string) => readonly NodeFault[],
  ): ClusterFault {
    // The proxy is listed only if it is the user's choice.
    const isNamed = (node: string): boolean =>
      text
        .toLowerCase()
        .split(/[ ,]/)
        .some((word) => word === node || word === PROXY_WORD);
    const shown = nodes.filter((node) => roleIn(this.record, node) !== 'proxy' || isNamed(node));
    const sides = sidesOf(text, shown, partsAt);
    const counts = this.countsOf({ id, sinceMs }, parts);
    return {
      ...faultNamesOf(id, alias),
      text,
      nodes: shown,
      ...(sides && { sides }),
      sinceMs,
      untilMs,
      ...counts,
    };
  }

  private countsOf(
    fault: FaultIdentity,
    parts: readonly NodeFault[],
  ): Pick<ClusterFault, 'strikes' | 'repeats'> {
    const effect = parts.find((part) => part.of === 'commands')?.rule.effect;
    if (effect === undefined) return {};
    const { repeats, strikes } = readJournal(this.home, this.record.name, fault);
    return { strikes, ...(strikesReply(effect) && { repeats }) };
  }

  private read(): readonly FaultAtNode[] {
    const { home, record } = this;
    return record.members.flatMap(({ id: node }) =>
      readFaults(home, record.name, node).map((fault) => ({ ...fault, node })),
    );
  }

  private remove(faults: readonly FaultAtNode[]): void {
    for (const { id, node } of faults) removeFault(this.home, this.record.name, node, id);
  }

  private apply(nodes: readonly string[]): Promise<void> {
    return applyFaults(this.home, this.record.name, [...new Set(nodes)]);
  }

  private change<T>(operation: string, work: () => Promise<T>): Promise<T> {
    return withFaultsLock(this.home, this.record.name, operation, work);
  }
}

/** Throws `NOT_SUPPORTED` if the nodes leave their data to another program. */
function requireOwnData(record: ClusterRecord): void {
  const { engine, name } = record;
  if (ENGINES[engine].hasOwnData) return;
  const option = clusterOption(record);
  throw new UserError(
    'NOT_SUPPORTED',
    `The links, disks and clocks of "${name}" are those of ${engine}, which conclave cannot disturb.`,
    `Kill or pause nodes instead, or disturb their clients: conclave node pause leader${option} ; conclave fault client leader cut${option}`,
  );
}
