/** RAFT STATUS [NODIGEST] | LEADER | LOG [from [count]] | TRANSFER node | HELP. */

import {
  type BinaryString,
  ErrorReply,
  MapReply,
  type Reply,
  SimpleString,
} from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { describeWords, ELLIPSIS } from '../../../contracts/report/entry-text.js';
import { writeFields } from '../../../contracts/report/fields.js';
import { withoutProxy } from '../../../contracts/report/membership.js';
import { RAFT_FIELDS, type RaftStatus } from '../../../contracts/report/raft-report.js';
import { decodeConfiguration, encodeConfiguration } from '../../../protocols/consensus/configuration.js';
import { EntryKind, type LogEntry } from '../../../protocols/consensus/types.js';
import type { Answer, RaftNodeEngine } from '../../replica/contract/engine.js';
import { commandBeginning, commandTime } from '../../store/codec/command-codec.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { Uses } from '../context/server-context.js';
import { type ScopedClient, scopedEngine } from '../shards/shard-scope.js';
import { answerAboutMembers, leaderReply, MEMBER_HELP } from './members.js';
import { processReport, type Reporter, shownStatus } from './process-report.js';

type Caller = Reporter & ScopedClient & Uses<'isProbe' | 'isTool'>;

const LOG_COUNT = 10;
const LOG_COUNT_MAX = 10_000;
/** The dashboard polls the log, and describing all of a few huge entries would make the node miss its heartbeats. */
const SHOWN_WORDS_MAX = 1000;

const HELP: readonly string[] = [
  'RAFT STATUS [NODIGEST]: the state of this node and its cluster. NODIGEST skips the digest, which reads all keys.',
  'RAFT LEADER: the leader and its term.',
  'RAFT LOG [from [count]]: entries of the log of this node; without an index, the newest ones.',
  'RAFT TRANSFER node: hand leadership to another node.',
  ...MEMBER_HELP.raft,
];

const ABOUT_ONE_GROUP: ReadonlySet<string> = new Set(['STATUS', 'LEADER', 'LOG', 'TRANSFER']);

const NO_RAFT = {
  paxos: new ErrorReply(
    'NOTSUPPORTED this cluster runs Paxos: it has no leader, no terms and no shared log. See PAXOS HELP',
  ),
  etcd: new ErrorReply('NOTSUPPORTED this cluster keeps its data in etcd, which has the log. See ETCD HELP'),
};

export const raft: NodeBehaviour<Caller> = {
  run: (client, [, subcommand = '', ...rest], answer) => {
    const [first, second] = rest;
    // The members are those of the cluster in any scope: only the ring changes the replicas of a shard.
    const engine = ABOUT_ONE_GROUP.has(upperCase(subcommand)) ? scopedEngine(client) : client.server.engine;
    if (engine instanceof ErrorReply || engine.kind !== 'raft') {
      answer(engine instanceof ErrorReply ? engine : NO_RAFT[engine.kind]);
      return;
    }
    if (answerAboutMembers(client, engine, upperCase(subcommand), rest, answer)) return;
    switch (upperCase(subcommand)) {
      case 'STATUS':
        status(client, engine, first, answer);
        return;
      case 'LEADER':
        answer(leaderReply(engine.status()));
        return;
      case 'LOG':
        answer(log(engine, first, second));
        return;
      case 'TRANSFER':
        engine.transferLeadership(first ?? '', answer);
        return;
      default:
        answer(HELP.map((line) => new SimpleString(line)));
    }
  },
};

function status(
  client: Caller,
  engine: RaftNodeEngine,
  option: BinaryString | undefined,
  answer: Answer,
): void {
  const report = (digest: string | null, state: RaftStatus): void =>
    answer(writeFields(RAFT_FIELDS, shownStatus({ ...state, ...processReport(client), digest }, client)));
  if (option === undefined) engine.digest(report);
  else if (upperCase(option) === 'NODIGEST') report(null, engine.status());
  else answer(new ErrorReply('ERR syntax error'));
}

function log(engine: RaftNodeEngine, from: BinaryString | undefined, count: BinaryString | undefined): Reply {
  const limit = count === undefined ? LOG_COUNT : wholeNumber(count);
  const newest = Math.max(1, engine.status().lastLogIndex - LOG_COUNT + 1);
  const first = from === undefined ? newest : wholeNumber(from);
  if (first === null || limit === null) return new ErrorReply('ERR value is not an integer or out of range');
  return engine.log(first, Math.min(limit, LOG_COUNT_MAX)).map(describeEntry);
}

function describeEntry(entry: LogEntry): Reply {
  const { text, timeMs } = describePayload(entry);
  return new MapReply([
    ['index', entry.index],
    ['term', entry.term],
    ['kind', KIND_NAMES[entry.kind]],
    ['command', text],
    ['time', timeMs],
  ]);
}

const KIND_NAMES = {
  [EntryKind.Noop]: 'noop',
  [EntryKind.Command]: 'command',
  [EntryKind.Configuration]: 'configuration',
  [EntryKind.Registers]: 'registers',
  [EntryKind.Groups]: 'groups',
} as const;

function describePayload(entry: LogEntry): { text: string; timeMs: number } {
  if (entry.kind === EntryKind.Command)
    return { text: describeCommand(entry.data), timeMs: Math.abs(commandTime(entry.data)) };
  const configuration = entry.kind === EntryKind.Configuration ? decodeConfiguration(entry.data) : null;
  const text = configuration
    ? Buffer.from(encodeConfiguration(withoutProxy(configuration))).toString('latin1')
    : '';
  return { text, timeMs: 0 };
}

/** For people to read: long arguments and long commands are shortened. */
function describeCommand(payload: Uint8Array): string {
  const { commands, isWhole, kind } = commandBeginning(payload, SHOWN_WORDS_MAX);
  if (kind === 'clock') return 'CLOCK';
  const texts = commands.map(describeWords);
  const end = isWhole ? '' : ` ${ELLIPSIS} (${payload.length} bytes in all)`;
  return kind === 'single' ? `${texts[0]}${end}` : `${['MULTI', ...texts].join('; ')}${end}; EXEC`;
}

function wholeNumber(text: BinaryString): number | null {
  return /^\d{1,15}$/.test(text) ? Number(text) : null;
}
