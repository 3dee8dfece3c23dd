/** ETCD STATUS | LEADER | TRANSFER node | PROBE | HOLD | MEMBERS | HELP. */

import { ErrorReply, OK, SimpleString } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { ETCD_FIELDS } from '../../../contracts/report/etcd-report.js';
import { writeFields } from '../../../contracts/report/fields.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { Uses } from '../context/server-context.js';
import { answerAboutMembers, leaderReply, MEMBER_HELP } from './members.js';
import { processReport, type Reporter, shownStatus } from './process-report.js';

const HELP: readonly string[] = [
  'ETCD STATUS: the state of this gateway, and of every member of etcd.',
  'ETCD LEADER: the leader of etcd and its term.',
  'ETCD TRANSFER member: hand the leadership of etcd to another member.',
  'ETCD PROBE: the --max-txn-ops of etcd, up to the value that queue libraries need.',
  'ETCD HOLD: finish the calls to etcd, and make none until this connection closes, for at most 2 seconds.',
  ...MEMBER_HELP.etcd,
];

const NO_ETCD = new ErrorReply(
  'NOTSUPPORTED this cluster keeps its data itself, not in etcd. See RAFT HELP or PAXOS HELP',
);

export const etcd: NodeBehaviour<Reporter & Uses<'feeds' | 'isProbe' | 'isTool'>> = {
  run: (client, [, subcommand = '', ...rest], answer) => {
    const { engine } = client.server;
    if (engine.kind !== 'etcd') {
      answer(NO_ETCD);
      return;
    }
    if (answerAboutMembers(client, engine, upperCase(subcommand), rest, answer)) return;
    switch (upperCase(subcommand)) {
      case 'STATUS':
        engine.probe((status) =>
          answer(writeFields(ETCD_FIELDS, shownStatus({ ...status, ...processReport(client) }, client))),
        );
        return;
      case 'LEADER':
        answer(leaderReply(engine.status()));
        return;
      case 'TRANSFER':
        engine.transferLeadership(rest[0] ?? '', answer);
        return;
      case 'PROBE':
        void engine.probeTransactions().then(answer);
        return;
      case 'HOLD':
        client.feeds.follow('hold', () => engine.client.gate.hold(() => answer(OK)));
        return;
      default:
        answer(HELP.map((line) => new SimpleString(line)));
    }
  },
};
