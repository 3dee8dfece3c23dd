/**
 * A scenario: steps that drive a cluster without chance, with explanations and expectations between them. The state of the cluster is a
 * function of the steps so far. docs/reference/scenario-files.md describes the text form.
 */
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { OwnEngineName } from '../../../../contracts/report/engines.js';
import type { NodeId, Term } from '../../../../protocols/consensus/types.js';
import type { MessageKind } from './message-kinds.js';

export const NODES_MAX = 9;

/** The name of a node, or `leader`, `followers` or `all`. */
export type NodeSelector = string;

/** Chooses among the messages in flight. Null matches all. */
export interface MessageFilter {
  readonly from: NodeId | null;
  readonly to: NodeId | null;
  readonly kinds: readonly MessageKind[] | null;
  /** Counted from 1, the oldest first. */
  readonly nth: number | 'all';
}

export type Action =
  | {
      readonly type: 'timeout' | 'heartbeat' | 'kill' | 'start' | 'restart' | 'snapshot';
      readonly nodes: readonly NodeSelector[];
    }
  | {
      readonly type: 'request';
      /** Such as `put k v`. */
      readonly label: string;
      readonly words: readonly BinaryString[];
      readonly at: NodeSelector | null;
    }
  | { readonly type: 'deliver' | 'drop' | 'duplicate'; readonly filter: MessageFilter }
  | { readonly type: 'settle'; readonly kinds: readonly MessageKind[] | null }
  /** The nodes that no group names form one more group. Without groups, the network is healed. */
  | { readonly type: 'partition'; readonly groups: readonly (readonly NodeSelector[])[] }
  | { readonly type: 'transfer'; readonly to: NodeId; readonly at: NodeSelector | null }
  | { readonly type: 'switch'; readonly rule: 'pre-vote' | 'check-quorum'; readonly isOn: boolean }
  | {
      readonly type: 'members';
      readonly change: Readonly<Record<'add' | 'promote' | 'demote' | 'remove', readonly NodeSelector[]>>;
      readonly at: NodeSelector | null;
    };

export interface Expectation {
  readonly type: 'expect';
  readonly subject:
    | 'leader'
    | 'role'
    | 'term'
    | 'vote'
    | 'commit'
    | 'log'
    | 'voters'
    | 'value'
    | 'reply'
    | 'promised'
    | 'accepted';
  readonly node: NodeId | null;
  readonly key: BinaryString | null;
  /** Words with single spaces between them. */
  readonly wanted: BinaryString;
}

/** Undoes steps, so that one scenario can show two endings. */
export interface Rewind {
  readonly type: 'rewind';
  readonly count: number;
}

interface Explanation {
  readonly type: 'explain';
  readonly prose: string;
  /** The planted bug whose run it describes; null for the correct code. */
  readonly bug: string | null;
}

/** Asks the viewer to predict what the next step does with the correct code. */
export interface Question {
  readonly prompt: string;
  readonly choices: readonly string[];
  /** The index of the right choice. */
  readonly answer: number;
  /** Why that choice is right. */
  readonly reason: string;
}

interface Asking {
  readonly type: 'ask';
  readonly question: Question;
}

export type Statement = (Action | Rewind | Expectation | Explanation | Asking) & {
  /** Counted from 1. */
  readonly line: number;
  /** As it was written, without a comment. A question has several lines. */
  readonly text: string;
};

export interface LogHeading {
  readonly node: NodeId;
  readonly log: readonly Term[];
  /** The node's current term; null for the newest term in any log. */
  readonly term: Term | null;
  readonly line: number;
}

export interface Scenario {
  readonly engine: OwnEngineName;
  /** The nodes at the start are n1 and those after it. */
  readonly nodeCount: number;
  readonly logs: readonly LogHeading[];
  /** Whether Raft leaders answer reads under a lease. */
  readonly hasLeases: boolean;
  readonly title: string | null;
  /** The paper and its section. */
  readonly source: string | null;
  /** The planted bugs with which it fails. */
  readonly exposes: readonly string[];
  readonly statements: readonly Statement[];
}

export function emptyScenario(engine: OwnEngineName, nodeCount = 3): Scenario {
  return {
    engine,
    nodeCount,
    logs: [],
    hasLeases: false,
    title: null,
    source: null,
    exposes: [],
    statements: [],
  };
}

export function isAction(statement: Statement): statement is Statement & (Action | Rewind) {
  return statement.type !== 'explain' && statement.type !== 'expect' && statement.type !== 'ask';
}

/**
 * The first `actions` steps, with what explains and checks them. The headings that describe the whole are dropped, and so is a question
 * about the step that came next.
 */
export function beginningOf(
  { engine, hasLeases, logs, nodeCount, statements }: Scenario,
  actions: number,
): Scenario {
  const next = statements.filter(isAction)[actions];
  const kept = next === undefined ? statements : statements.slice(0, statements.indexOf(next));
  const lastStep = kept.findLastIndex(isAction);
  return {
    ...emptyScenario(engine, nodeCount),
    hasLeases,
    logs,
    statements: kept.filter(({ type }, at) => type !== 'ask' || at < lastStep),
  };
}

/** A file that `parseScenario` reads as the same scenario. */
export function scenarioText({
  engine,
  exposes,
  hasLeases,
  logs,
  nodeCount,
  source,
  statements,
  title,
}: Scenario): string {
  const headings = [
    ...(title === null ? [] : [`title ${title}`]),
    ...(source === null ? [] : [`source ${source}`]),
    ...(exposes.length === 0 ? [] : [`exposes ${exposes.join(' ')}`]),
    `engine ${engine}`,
    `nodes ${nodeCount}`,
    ...(hasLeases ? ['leases on'] : []),
    ...logs.map(
      ({ log, node, term }) =>
        `log ${node} ${log.join(' ') || 'none'}${term === null ? '' : ` --term ${term}`}`,
    ),
  ];
  return `${[...headings, '', ...statements.map(({ text }) => text)].join('\n')}\n`;
}
