/** Shows which nodes a partition would cut off, while the user chooses them. */
import type { Line, Span } from '../../../../base/text/span.js';
import { sidesOf } from '../../control/partitioning.js';
import type { Selection } from '../../control/view-state.js';
import type { ClusterState } from '../../model/cluster-state.js';

/** A check box, which is readable without colour. */
export function choiceMark(node: string, { group }: Selection): string {
  if (group === null) return '';
  return group.includes(node) ? '[x] ' : '[ ] ';
}

/** As in `Enter cuts n1,n2 off from n3,n4,n5.`; no line unless the user is choosing. */
export function partitionLines({ nodes }: ClusterState, selection: Selection): readonly Line[] {
  if (selection.group === null) return [];
  const { canCut, group, others } = sidesOf(nodes, selection.group);
  const named = (ids: readonly string[]): Line => namesOf(ids, selection.selected);
  if (canCut)
    return [[said('Enter cuts '), ...named(group), said(' off from '), ...named(others), said('.')]];
  const advice = group.length === 0 ? 'Add a node to cut off: ' : 'Leave out at least one node: ';
  return [[said(advice), ...named([...group, ...others]), said('.')]];
}

/** The selected node is highlighted, since not every view shows it. */
function namesOf(ids: readonly string[], selected: string): Line {
  return ids.flatMap((id, place) => [
    ...(place === 0 ? [] : [said(',')]),
    { ...said(id), inverse: id === selected },
  ]);
}

function said(text: string): Span {
  return { text, bold: true, colour: 'yellow' };
}
