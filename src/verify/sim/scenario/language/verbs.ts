/** The steps and expectations of a scenario: how each is written, and what its words mean. */
import { toPrintable } from '../../../../base/text/printable.js';
import { ENGINES, type OwnEngineName } from '../../../../contracts/report/engines.js';
import { ROLES } from '../../../../protocols/consensus/events.js';
import { ELECTION_KINDS, MESSAGE_KINDS, type MessageKind } from './message-kinds.js';
import type { Action, Expectation, NodeSelector, Rewind } from './scenario.js';
import { choose, NODE_NAMES, selectorsIn, type Words } from './words.js';

const NUMBER_MAX = 1_000_000;

export interface Verb {
  readonly usage: string;
  readonly only?: OwnEngineName;
  read(words: Words, engine: OwnEngineName): Action | Rewind | Expectation;
}

export const VERBS: Readonly<Record<string, Verb>> = {
  timeout: onNodes('timeout'),
  heartbeat: { ...onNodes('heartbeat'), only: 'raft' },
  put: request('put KEY VALUE', 'SET', ['a key', 'a value']),
  get: request('get KEY', 'GET', ['a key']),
  incr: request('incr KEY', 'INCR', ['a key']),
  // Classic Paxos is a register with one command: keep the value if there is one, or else take this one.
  propose: { ...request('propose KEY VALUE', 'SET', ['a key', 'a value'], ['NX', 'GET']), only: 'paxos' },
  deliver: onMessages('deliver'),
  drop: onMessages('drop'),
  duplicate: onMessages('duplicate'),
  settle: {
    usage: 'settle [KINDS]',
    read: (words, engine) => ({ type: 'settle', kinds: kindsOf(words, engine) }),
  },
  partition: {
    usage: 'partition NODES [NODES ...]',
    read: (words) => ({ type: 'partition', groups: words.rest('a group of nodes').map(selectorsIn) }),
  },
  heal: { usage: 'heal', read: () => ({ type: 'partition', groups: [] }) },
  kill: onNodes('kill'),
  start: onNodes('start'),
  restart: onNodes('restart'),
  add: onMembers('add'),
  promote: onMembers('promote'),
  demote: { ...onMembers('demote'), only: 'raft' },
  remove: onMembers('remove'),
  snapshot: { ...onNodes('snapshot'), only: 'raft' },
  transfer: {
    usage: 'transfer NODE [--at NODE]',
    only: 'raft',
    read: (words) => ({ type: 'transfer', at: targetOf(words), to: words.choice('a node', NODE_NAMES) }),
  },
  rewind: {
    usage: 'rewind COUNT',
    read: (words) => ({
      type: 'rewind',
      count: words.number(words.next('a number of steps'), 1, NUMBER_MAX),
    }),
  },
  'pre-vote': onRule('pre-vote'),
  'check-quorum': onRule('check-quorum'),
  expect: { usage: 'expect SUBJECT ...', read: readExpectation },
};

function onNodes(type: Extract<Action, { nodes: unknown }>['type']): Verb {
  return {
    usage: `${type} NODES`,
    read: (words) => ({ type, nodes: words.rest('a node').flatMap(selectorsIn) }),
  };
}

function request(
  usage: string,
  command: string,
  operands: readonly string[],
  options: readonly string[] = [],
): Verb {
  const [verb = ''] = usage.split(' ');
  return {
    usage: `${usage} [--at NODE]`,
    read: (words) => {
      const at = targetOf(words);
      const given = operands.map((what) => words.next(what));
      const label = [verb, ...given.map(toPrintable)].join(' ');
      return { type: 'request', at, label, words: [command, ...given, ...options] };
    },
  };
}

function onMessages(type: Extract<Action, { filter: unknown }>['type']): Verb {
  return {
    usage: `${type} [all] [FROM [TO]] [KINDS] [--nth COUNT]`,
    read: (words, engine) => {
      const place = words.flag('--nth');
      const nth = place === null ? (words.optional(['all']) ?? 1) : words.number(place, 1, NUMBER_MAX);
      const [from, to] = [words.optional(NODE_NAMES), words.optional(NODE_NAMES)];
      return { type, filter: { from, to, kinds: kindsOf(words, engine), nth } };
    },
  };
}

function onMembers(verb: 'add' | 'promote' | 'demote' | 'remove'): Verb {
  return {
    usage: `${verb} NODES${verb === 'promote' ? ' [--remove NODES]' : ''} [--at NODE]`,
    read: (words) => {
      const at = targetOf(words);
      const leaving = verb === 'promote' ? words.flag('--remove') : null;
      const others = {
        add: [],
        promote: [],
        demote: [],
        remove: leaving === null ? [] : selectorsIn(leaving),
      };
      return {
        type: 'members',
        at,
        change: { ...others, [verb]: words.rest('a node').flatMap(selectorsIn) },
      };
    },
  };
}

function onRule(rule: 'pre-vote' | 'check-quorum'): Verb {
  return {
    usage: `${rule} on|off`,
    only: 'raft',
    read: (words) => ({ type: 'switch', rule, isOn: words.choice('a setting', ['on', 'off']) === 'on' }),
  };
}

function targetOf(words: Words): NodeSelector | null {
  const at = words.flag('--at');
  return at === null ? null : choose(at, 'a node', [...NODE_NAMES, 'leader']);
}

function kindsOf(words: Words, engine: OwnEngineName): readonly MessageKind[] | null {
  if (words.isEmpty) return null;
  const known = [...MESSAGE_KINDS[engine], ...(ENGINES[engine].hasLeader ? (['votes'] as const) : [])];
  return words
    .next('a kind of message')
    .split(',')
    .map((word) => choose(word, 'a kind of message', known))
    .flatMap((kind) => (kind === 'votes' ? ELECTION_KINDS : [kind]));
}

type Subject = Expectation['subject'];

/** What follows each subject. */
const SUBJECTS: Readonly<Record<OwnEngineName, Partial<Record<Subject, string>>>> = {
  raft: {
    leader: 'NODE|none',
    role: 'NODE ROLE',
    term: 'NODE TERM',
    vote: 'NODE NODE|none',
    commit: 'NODE INDEX',
    log: 'NODE TERM...|none',
    voters: 'NODE NODES',
    value: 'KEY VALUE|none [--at NODE]',
    reply: 'REPLY|none|waiting',
  },
  paxos: {
    promised: 'NODE KEY BALLOT|none',
    accepted: 'NODE KEY VALUE|none',
    voters: 'NODE NODES',
    value: 'KEY VALUE|none',
    reply: 'REPLY|none|waiting',
  },
};

function readExpectation(words: Words, engine: OwnEngineName): Expectation {
  const subject = words.choice('something to expect', Object.keys(SUBJECTS[engine]) as Subject[]);
  const form = SUBJECTS[engine][subject] ?? '';
  words.usage = `expect ${subject} ${form}`;
  const at = form.includes('--at') ? words.flag('--at') : null;
  const node = form.startsWith('NODE ')
    ? words.choice('a node', NODE_NAMES)
    : at && choose(at, 'a node', NODE_NAMES);
  const key = form.includes('KEY') ? words.next('a key') : null;
  return { type: 'expect', subject, node, key, wanted: readWanted(words, subject) };
}

function readWanted(words: Words, subject: Subject): string {
  const number = (word: string): string => String(words.number(word, 0, NUMBER_MAX));
  switch (subject) {
    case 'leader':
    case 'vote':
      return words.choice('a node', [...NODE_NAMES, 'none']);
    case 'role':
      return words.choice('a role', [...ROLES, 'pre-candidate', 'down']);
    case 'term':
    case 'commit':
      return number(words.next('a number'));
    case 'log':
      return words.optional(['none']) ?? words.rest('the terms of the entries').map(number).join(' ');
    case 'voters':
      return words
        .rest('a node')
        .flatMap((word) => word.split(','))
        .map((name) => choose(name, 'a node', NODE_NAMES))
        .sort()
        .join(' ');
    default:
      return words.next('what to expect');
  }
}
