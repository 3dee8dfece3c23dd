/** Bugs that learners write, each as a small patch of examples/lab/raft.py. */
import { readFileSync } from 'node:fs';

export interface PlantedBug {
  /** The rule that must be reported. */
  readonly rule: string;
  /** The bug also breaks this rule, which may happen first. */
  readonly otherRule?: string;
  /** Pairs of a text that the example has once, and its replacement. */
  readonly patch: readonly (readonly [string, string])[];
  /** For a bug that is harmless with three nodes, or without restarts. */
  readonly flags?: readonly string[];
}

const FIVE = ['--nodes', '5'];
const KILLS = ['--faults', 'all'];
const OWN_LAST = '(self.log[-1]["term"], len(self.log) - 1)';
const UP_TO_DATE = `(body["last_log_term"], body["last_log_index"]) >= ${OWN_LAST}`;
const STORE = 'self.store(previous + 1, entries)';
const MATCHES = 'previous < len(self.log) and self.log[previous]["term"] == body["prev_log_term"]';

/** Moves the save that follows `before` to the statement right after `send`. */
function savesLate(rule: string, before: string, index: string, send: string, indent = 8): PlantedBug {
  return {
    rule,
    flags: KILLS,
    patch: [
      ['self.values = {}', 'self.values, self.unsaved = {}, []'],
      [`${before}self.save(${index})`, `${before}self.unsaved.append(${index || 'None'})`],
      [send, `${send}\n${' '.repeat(indent)}while self.unsaved: self.save(self.unsaved.pop())`],
    ],
  };
}

export const PLANTED_BUGS: Readonly<Record<string, PlantedBug>> = {
  'votes-twice': { rule: 'one-vote', patch: [['and is_free ', '']] },
  'append-clears-vote': {
    rule: 'one-vote',
    patch: [
      [
        'self.role, self.leader = "follower", body["leader_id"]',
        'self.role, self.leader, self.voted_for = "follower", body["leader_id"], None',
      ],
    ],
  },
  'vote-not-saved': {
    rule: 'one-vote',
    patch: [
      [
        'self.voted_for = body["candidate_id"]\n            self.save()',
        'self.voted_for = body["candidate_id"]',
      ],
    ],
    flags: KILLS,
  },
  'counts-old-votes': {
    rule: 'elected-by-majority',
    patch: [['"candidate" and body["term"] == self.term', '"candidate"']],
  },
  'counts-votes-not-voters': {
    rule: 'elected-by-majority',
    patch: [['self.votes.add(message["src"])', 'self.votes.add(str(len(self.votes)))']],
    flags: FIVE,
  },
  'leader-stays': {
    rule: 'elected-by-majority',
    patch: [
      [
        'body["term"], None, "follower", None',
        'body["term"], None, self.role.replace("candidate", "follower"), None',
      ],
    ],
  },
  'votes-by-term-alone': {
    rule: 'up-to-date-vote',
    patch: [[UP_TO_DATE, 'body["last_log_term"] >= self.log[-1]["term"]']],
  },
  'votes-by-length-alone': {
    rule: 'up-to-date-vote',
    patch: [[UP_TO_DATE, 'body["last_log_index"] >= len(self.log) - 1']],
  },
  'obeys-old-leader': {
    rule: 'refuse-old-term',
    patch: [['is_current = body["term"] == self.term', 'is_current = True']],
  },
  'votes-in-old-term': {
    rule: 'refuse-old-term',
    patch: [['granted = body["term"] == self.term and ', 'granted = ']],
  },
  'term-not-loaded': {
    rule: 'term-grows',
    otherRule: 'one-vote',
    patch: [['self.term, self.voted_for, index, entries =', '_, self.voted_for, index, entries =']],
    flags: KILLS,
  },
  'accepts-a-gap': {
    rule: 'append-matches',
    patch: [[MATCHES, 'previous >= len(self.log) or self.log[previous]["term"] == body["prev_log_term"]']],
  },
  'ignores-previous-term': { rule: 'append-matches', patch: [[MATCHES, 'previous < len(self.log)']] },
  'always-cuts': {
    rule: 'keep-acknowledged',
    patch: [[STORE, `del self.log[previous + 1:]\n            ${STORE}`]],
  },
  'keeps-conflicts': {
    rule: 'keep-acknowledged',
    patch: [[' or self.log[index]["term"] != entry["term"]', '']],
  },
  'log-not-saved': { rule: 'keep-acknowledged', patch: [['self.save(index)', 'pass']], flags: KILLS },
  'appends-twice': {
    rule: 'entries-from-leaders',
    otherRule: 'keep-acknowledged',
    patch: [[STORE, 'self.log += entries']],
  },
  'commits-alone': {
    rule: 'commit-by-majority',
    patch: [
      ['[-self.majority]', '[-1]'],
      [
        'self.save(len(self.log) - 1)',
        'self.save(len(self.log) - 1)\n            self.advance_commit_index()',
      ],
    ],
  },
  'matches-whole-log': {
    rule: 'commit-by-majority',
    patch: [['max(self.match_index[peer], body["match_index"])', 'len(self.log) - 1']],
  },
  'counts-old-acks': {
    rule: 'commit-by-majority',
    patch: [
      ['!= "leader" or body["term"] != self.term', '!= "leader"'],
      [
        'self.match_index[peer] + 1\n            self.advance',
        'min(self.match_index[peer] + 1, len(self.log))\n            self.advance',
      ],
      ['        if index > self.commit_index', '        if len(self.log) > index > self.commit_index'],
    ],
    flags: FIVE,
  },
  'commits-old-term': { rule: 'commit-own-term', patch: [[' and self.log[index]["term"] == self.term', '']] },
  'reads-locally': {
    rule: 'linearizable',
    patch: [
      [
        '        if self.role == "leader":\n            self.log.append',
        '        if self.role == "leader" and body["type"] == "read":\n            self.reply(message, self.apply(body))\n        elif self.role == "leader":\n            self.log.append',
      ],
    ],
  },
  'refuses-cas-alone': {
    rule: 'linearizable',
    patch: [
      [
        '        if self.role == "leader":\n            self.log.append',
        '        if self.role == "leader" and body["type"] == "cas" and self.values.get(body["key"]) != body["from"]:\n            self.reply(message, self.apply(body))\n        elif self.role == "leader":\n            self.log.append',
      ],
    ],
  },
  'commits-when-refusing': {
    rule: 'linearizable',
    patch: [
      [
        '        self.send(message["src"], reply)',
        '        elif is_current:\n            self.commit_index = max(self.commit_index, min(body["leader_commit"], len(self.log) - 1))\n        self.send(message["src"], reply)',
      ],
    ],
  },
  'reports-own-end': {
    rule: 'commit-by-majority',
    patch: [
      [
        'reply["match_index"]))',
        'reply["match_index"]))\n            reply["match_index"] = len(self.log) - 1',
      ],
    ],
  },
  'votes-before-saving': savesLate(
    'one-vote',
    'body["candidate_id"]\n            ',
    '',
    '"vote_granted": granted})',
  ),
  'stands-before-saving': savesLate('refuse-old-term', '"candidate", None\n        ', '', '**last})'),
  'answers-before-saving-term': savesLate(
    'refuse-old-term',
    '"follower", None\n            ',
    '',
    '(message, body)',
  ),
  'acknowledges-before-saving': savesLate(
    'keep-acknowledged',
    '',
    'index',
    'self.send(message["src"], reply)',
  ),
  'answers-before-saving': savesLate(
    'linearizable',
    '',
    'len(self.log) - 1',
    'self.reply(request, result)',
    16,
  ),
  'answers-before-commit': {
    rule: 'linearizable',
    patch: [
      [
        'self.save(len(self.log) - 1)',
        'self.save(len(self.log) - 1)\n            if body["type"] == "write":\n                self.reply(message, {"type": "write_ok"})',
      ],
    ],
  },
};

/** The source of the example with this patch. */
export function patchedExample(patch: PlantedBug['patch']): string {
  const example = readFileSync(new URL('../../../examples/lab/raft.py', import.meta.url), 'utf8');
  return patch.reduce((source, [text, replacement]) => {
    if (source.split(text).length !== 2) throw new Error(`The example does not have this text once: ${text}`);
    return source.replace(text, () => replacement);
  }, example);
}
