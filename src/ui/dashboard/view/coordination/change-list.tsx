/** The latest changes of keys, the newest last. */
import { Box } from 'ink';
import type { ReactElement } from 'react';
import { toPrintable } from '../../../../base/text/printable.js';
import type { Span } from '../../../../base/text/span.js';
import { revisionText } from '../../../../cluster/api/changes.js';
import { timeOfDay } from '../../../terminal/time-of-day.js';
import type { Coordination, RecentChange } from '../../model/coordination.js';
import { Cell, Row } from './cell.js';

const TITLE_COLUMNS = 9;
const TIME_COLUMNS = 14;
const TYPE_COLUMNS = 8;

interface ChangeListProps {
  readonly watch: Coordination['watch'];
  /** Those that pass the filter. */
  readonly changes: readonly RecentChange[];
  readonly width: number;
  readonly height: number;
}

export function ChangeList({ changes, height, watch, width }: ChangeListProps): ReactElement {
  const shown = changes.slice(Math.max(0, changes.length - height + 1));
  const digits = Math.max(0, ...shown.map((one) => (one.type === 'gap' ? 0 : revisionText(one).length)));
  return (
    <Box flexDirection="column" width={width} height={height} flexShrink={0} overflow="hidden">
      <Row>
        <Cell text="CHANGES" dim width={TITLE_COLUMNS} />
        <Cell {...stateOf(watch, changes.length > 0)} width={width - TITLE_COLUMNS} />
      </Row>
      {shown.map((change) => (
        <Row key={change.number}>
          <Cell text={timeOfDay(change.timeMs)} dim width={TIME_COLUMNS} />
          <Change change={change} digits={digits} width={width - TIME_COLUMNS} />
        </Row>
      ))}
    </Box>
  );
}

function stateOf(watch: Coordination['watch'], hasChanges: boolean): Span {
  if (watch === null) return { text: 'asking the cluster', dim: true };
  if ('failure' in watch) return { text: `interrupted: ${watch.failure}`, colour: 'yellow' };
  return { text: `database 0, watched on ${watch.node}${hasChanges ? '' : '; none yet'}`, dim: true };
}

interface ChangeProps {
  readonly change: RecentChange;
  /** Of the longest revision. */
  readonly digits: number;
  readonly width: number;
}

function Change({ change, digits, width }: ChangeProps): ReactElement {
  if (change.type === 'gap')
    return <Cell text={`changes may be missing: ${change.reason}`} colour="yellow" width={width} />;
  const { key, type, value } = change;
  const rest = width - digits - 2 - TYPE_COLUMNS;
  const keyColumns = value === undefined ? rest : Math.floor(rest / 2);
  return (
    <>
      <Cell text={revisionText(change).padStart(digits)} dim width={digits + 2} />
      <Cell text={type} colour={type === 'put' ? 'green' : 'red'} width={TYPE_COLUMNS} />
      <Cell text={key === null ? 'all keys' : toPrintable(key)} dim={key === null} width={keyColumns} />
      {value !== undefined && <Cell text={toPrintable(value)} width={rest - keyColumns} />}
    </>
  );
}
