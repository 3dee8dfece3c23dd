import { describe, expect, it } from 'vitest';
import type { Observation, ProcessState } from '../../../../../src/ui/dashboard/model/observation.js';
import { sentenceOf } from '../../../../../src/ui/dashboard/model/timeline/timeline.js';
import { event, HEALTHY, leaderReport, NOON_MS, report, reported, stateAfter } from '../../cluster.js';

function story(...observations: readonly Observation[]): string[] {
  return stateAfter(...observations).timeline.entries.map(sentenceOf);
}

it('merges all reports of an election into one sentence', () => {
  expect(
    story(
      event({ type: 'electionStarted', node: 'n3', term: 3, preVote: true }),
      event({ type: 'voteReceived', node: 'n3', term: 3, voter: 'n1', preVote: true, granted: true }, 1),
      event({ type: 'electionStarted', node: 'n3', term: 4, preVote: false }, 2),
      event({ type: 'voteReceived', node: 'n3', term: 4, voter: 'n3', preVote: false, granted: true }, 3),
      event(
        {
          type: 'voteAnswered',
          node: 'n1',
          term: 4,
          candidate: 'n3',
          preVote: false,
          granted: true,
          reason: '',
        },
        4,
      ),
      event({ type: 'voteReceived', node: 'n3', term: 4, voter: 'n1', preVote: false, granted: true }, 5),
      event(
        {
          type: 'voteAnswered',
          node: 'n2',
          term: 4,
          candidate: 'n3',
          preVote: false,
          granted: false,
          reason: '',
        },
        6,
      ),
    ),
  ).toEqual([
    'n3 started a pre-vote for term 4; granted: n1',
    'n3 started an election for term 4; votes: n1; refused: n2',
  ]);
});

it('reports a new leader once, with its followers and the time without a leader', () => {
  expect(
    story(
      event({ type: 'roleChanged', node: 'n1', term: 3, from: 'candidate', to: 'leader', reason: 'won' }, 0),
      event({ type: 'peerDown', node: 'n2', term: 3, peer: 'n1' }, 1000),
      event({ type: 'peerDown', node: 'n3', term: 3, peer: 'n1' }, 1001),
      event({ type: 'leaderChanged', node: 'n2', term: 4, leader: 'n3' }, 1400),
      event(
        { type: 'roleChanged', node: 'n3', term: 4, from: 'candidate', to: 'leader', reason: 'won' },
        1402,
      ),
      event({ type: 'leaderChanged', node: 'n3', term: 4, leader: 'n3' }, 1402),
    ),
  ).toEqual([
    'n1 leads in term 3',
    'n2 and n3 lost their connection to n1',
    'n3 leads in term 4 (402 ms without a leader); n2 follows',
  ]);
});

it('puts an election before the nodes that have no leader because of it', () => {
  expect(
    story(
      event({ type: 'leaderChanged', node: 'n2', term: 4, leader: null }, 0),
      event({ type: 'electionStarted', node: 'n2', term: 4, preVote: false }, 1),
      event({ type: 'leaderChanged', node: 'n3', term: 4, leader: null }, 2),
      event({ type: 'leaderChanged', node: 'n1', term: 4, leader: null }, 3),
    ),
  ).toEqual([
    'n2 has no leader in term 4',
    'n2 started an election for term 4',
    'n3 and n1 have no leader in term 4',
  ]);
});

it('inserts late events in order', () => {
  expect(
    story(
      event({ type: 'nodeStopping', node: 'n2', term: 1 }, 50),
      event({ type: 'nodeStarted', node: 'n1', term: 1, lastLogIndex: 4 }, 10),
    ),
  ).toEqual(['n1 started in term 1; its log ends at entry 4', 'n2 is stopping']);
});

it('does not merge equal events that are far apart in time', () => {
  const lost = (afterMs: number) => event({ type: 'peerDown', node: 'n2', term: 3, peer: 'n1' }, afterMs);
  expect(story(lost(0), lost(20_000))).toEqual([
    'n2 lost its connection to n1',
    'n2 lost its connection to n1',
  ]);
});

it('includes process changes and actions of the user', () => {
  expect(
    story(
      ...HEALTHY,
      reported('n2', null, 'paused', NOON_MS + 1),
      reported('n2', null, 'running', NOON_MS + 2),
      reported('n3', null, 'crashed', NOON_MS + 3),
      { type: 'action', timeMs: NOON_MS + 4, text: 'n3 killed', failed: false },
    ),
  ).toEqual([
    'n2 is paused: its process is frozen',
    'n2 resumed',
    'n3 crashed: its process is gone',
    'the cluster stopped serving: no majority',
    'n3 killed',
  ]);
});

it('leaves out frequent events, and keeps at most 600 entries', () => {
  expect(story(event({ type: 'commitAdvanced', node: 'n1', term: 1, commitIndex: 3 }))).toEqual([]);
  const many = Array.from({ length: 1000 }, (_, place) =>
    event({ type: 'snapshotTaken', node: 'n1', term: 1, index: place, bytes: 10 }, place),
  );
  const entries = story(...many);
  expect(entries).toHaveLength(600);
  expect(entries.at(-1)).toBe('n1 took a snapshot through entry 999 (10 bytes)');
});

it('discards repeated reports that add nothing, such as conflicts over the same key', () => {
  const winner = { counter: 1, nodeId: 'n2' };
  const conflicts = Array.from({ length: 100 }, (_, counter) =>
    event({ type: 'ballotConflict', node: 'n1', key: 'k', counter, phase: 'prepare', winner }, counter),
  );
  const { entries } = stateAfter(...conflicts).timeline;
  expect(entries.flatMap(({ accounts }) => accounts)).toHaveLength(1);
});

describe('the order of cause and effect', () => {
  const leads = (node: string, term: number, afterMs: number) =>
    event({ type: 'roleChanged', node, term, from: 'candidate', to: 'leader', reason: 'won' }, afterMs);
  const follows = (node: string, leader: string, term: number, afterMs: number) =>
    event({ type: 'leaderChanged', node, term, leader }, afterMs);
  const started = (node: string, afterMs: number) =>
    event({ type: 'nodeStarted', node, term: 1, lastLogIndex: 4 }, afterMs);
  const lost = (node: string, peer: string, afterMs: number) =>
    event({ type: 'peerDown', node, term: 3, peer }, afterMs);
  const found = (node: string, peer: string, afterMs: number) =>
    event({ type: 'peerUp', node, term: 3, peer }, afterMs);

  const STARTED_LATER = [
    leads('n3', 2, 0),
    follows('n1', 'n3', 2, 2),
    started('n2', 100),
    follows('n2', 'n3', 2, 200),
  ];
  const STORY = [
    'n3 leads in term 2; n1 follows',
    'n2 started in term 1; its log ends at entry 4',
    'n2 follows n3 in term 2',
  ];

  it('a node follows its leader only after it has started', () => {
    expect(story(...STARTED_LATER)).toEqual(STORY);
  });

  it('does not depend on the order in which events arrive', () => {
    const [first, second, third, fourth] = STARTED_LATER as [
      Observation,
      Observation,
      Observation,
      Observation,
    ];
    expect(story(third, fourth, first, second)).toEqual(STORY);
    expect(story(second, third, fourth, first)).toEqual(STORY);
  });

  it('a connection that is lost, restored and lost again makes three sentences', () => {
    expect(story(lost('n2', 'n1', 0), found('n2', 'n1', 500), lost('n2', 'n1', 1000))).toEqual([
      'n2 lost its connection to n1',
      'n2 connected to n1',
      'n2 lost its connection to n1',
    ]);
  });

  it('the effects of an action appear below it', () => {
    expect(
      story(
        lost('n3', 'n1', 0),
        { type: 'action', timeMs: NOON_MS + 100, text: 'kill n1', failed: false },
        lost('n2', 'n1', 150),
      ),
    ).toEqual(['n3 lost its connection to n1', 'kill n1', 'n2 lost its connection to n1']);
  });

  it('a crash appears before its peers lose contact, even if it is noticed later', () => {
    const crash = reported('n1', null, 'crashed', NOON_MS + 90);
    const wanted = ['n1 crashed: its process is gone', 'n2 and n3 lost their connection to n1'];
    expect(story(...HEALTHY, lost('n2', 'n1', 10), lost('n3', 'n1', 12), crash)).toEqual(wanted);
    expect(story(...HEALTHY, crash, lost('n3', 'n1', 12), lost('n2', 'n1', 10))).toEqual(wanted);
    const { entries } = stateAfter(...HEALTHY, lost('n2', 'n1', 10), crash).timeline;
    expect(entries.map(({ timeMs }) => timeMs - NOON_MS)).toEqual([10, 10]);
  });

  it('a process resumes before the effects of that, even if it is noticed later', () => {
    const paused = reported('n2', null, 'paused', NOON_MS + 1000);
    const resumed = reported('n2', null, 'running', NOON_MS + 1100);
    const wrote = { type: 'action', timeMs: NOON_MS + 1050, text: 'wrote k by n2', failed: false } as const;
    const before = [...HEALTHY, lost('n2', 'n1', 990), paused];
    const wanted = ['n2 lost its connection to n1', 'n2 is paused: its process is frozen'];
    const resumes = 'n2 resumed';
    const follow = follows('n2', 'n3', 4, 1040);
    const effects = ['n2 follows n3 in term 4', 'wrote k by n2'];
    expect(story(...before, wrote, follow, resumed)).toEqual([...wanted, resumes, ...effects]);
    expect(story(...before, wrote, resumed, follow)).toEqual([...wanted, resumes, ...effects]);
    const key = { type: 'attempt', timeMs: NOON_MS + 1030, text: 'resume n2' } as const;
    expect(story(...before, key, wrote, follow, resumed)).toEqual([
      ...wanted,
      'resume n2',
      resumes,
      ...effects,
    ]);
  });

  describe('a change of a process that is noticed late', () => {
    const CRASHED = 'n1 crashed: its process is gone';
    const PAUSED = 'n1 is paused: its process is frozen';
    const LOST = 'n2 lost its connection to n1';
    const ASKED = 'n2 started a pre-vote for term 4';
    const asks = (afterMs: number) =>
      event({ type: 'electionStarted', node: 'n2', term: 3, preVote: true }, afterMs);
    const seen = (process: ProcessState, afterMs: number, node = 'n1') =>
      reported(node, null, process, NOON_MS + afterMs);
    const typed = (text: string, afterMs: number) =>
      ({ type: 'command', timeMs: NOON_MS + afterMs, text, failed: false }) as const;

    it('stands between its command and its effects, at the time of the first effect', () => {
      const effects = [lost('n2', 'n1', 100), seen('running', 350), asks(400)];
      const { entries } = stateAfter(
        ...HEALTHY,
        typed('node kill leader', 50),
        ...effects,
        seen('crashed', 900),
      ).timeline;
      expect(entries.map((entry) => [entry.timeMs - NOON_MS, sentenceOf(entry)])).toEqual([
        [50, 'node kill leader'],
        [100, CRASHED],
        [100, LOST],
        [400, ASKED],
      ]);
    });

    it('stands above the election if the leader was paused, but not if a follower was', () => {
      expect(story(...HEALTHY, asks(300), seen('paused', 600))).toEqual([PAUSED, ASKED]);
      expect(story(...HEALTHY, asks(300), seen('paused', 600, 'n3'))[0]).toBe(ASKED);
    });

    it('stays below an election that began before its command', () => {
      expect(story(...HEALTHY, asks(300), typed('node pause n1', 400), seen('paused', 600))).toEqual([
        ASKED,
        'node pause n1',
        PAUSED,
      ]);
    });

    it('stays below what happened while the node still answered, reported, or was paused', () => {
      const answered = reported('n1', leaderReport(), 'running', NOON_MS + 150);
      expect(story(...HEALTHY, lost('n2', 'n1', 100), answered, seen('crashed', 200))).toEqual([
        LOST,
        CRASHED,
      ]);
      expect(
        story(...HEALTHY, lost('n2', 'n1', 100), lost('n1', 'n3', 150), seen('crashed', 200)).at(-1),
      ).toBe(CRASHED);
      expect(
        story(
          ...HEALTHY,
          seen('paused', 10),
          lost('n2', 'n1', 300),
          seen('paused', 400),
          seen('crashed', 450),
        ),
      ).toEqual([PAUSED, LOST, CRASHED]);
    });

    it('gives only a lower bound for the time without a leader after a pause', () => {
      expect(
        story(...HEALTHY, leads('n1', 3, 0), asks(300), leads('n2', 4, 320), seen('paused', 600)).at(-1),
      ).toBe('n2 leads in term 4 (at least 20 ms without a leader)');
    });

    it('stands above the connections to a node that starts, but not above those to its previous process', () => {
      const [CONNECTED, STARTED] = ['n2 connected to n1', 'n1 started in term 1; its log ends at entry 4'];
      const before = [found('n2', 'n1', 0), lost('n2', 'n1', 100)];
      expect(story(...before, found('n2', 'n1', 500), started('n1', 510))).toEqual([
        CONNECTED,
        LOST,
        STARTED,
        CONNECTED,
      ]);
    });

    it('stands above the connections that a starting node reports itself', () => {
      expect(story(found('n1', 'n2', 500), started('n1', 510))[1]).toBe('n1 connected to n2');
    });

    it('stays below the handover of a leader that stops in order', () => {
      expect(story(...HEALTHY, asks(100), lost('n2', 'n1', 300), seen('stopped', 600))).toEqual([
        ASKED,
        'n1 stopped',
        LOST,
      ]);
    });

    it('reads like no crash after a stop in order, even if nobody has looked between the two processes', () => {
      const next = { ...reported('n1', report(), 'running', NOON_MS + 900), pid: 4243 };
      const { entries } = stateAfter(
        ...HEALTHY,
        event({ type: 'nodeStopping', node: 'n1', term: 3 }, 50),
        event({ type: 'transferStarted', node: 'n1', term: 3, target: 'n2' }, 60),
        event({ type: 'leaderChanged', node: 'n3', term: 4, leader: null }, 70),
        lost('n2', 'n1', 100),
        started('n1', 700),
        next,
        lost('n2', 'n1', 5000),
      ).timeline;
      expect(entries.map((entry) => [entry.tone, sentenceOf(entry)])).toEqual([
        ['stop', 'n1 is stopping'],
        ['election', 'n1 started transferring leadership to n2 in term 3'],
        ['election', 'n3 has no leader in term 4'],
        ['stop', 'n1 stopped'],
        ['quiet', LOST],
        ['good', 'n1 started in term 1; its log ends at entry 4'],
        ['trouble', LOST],
      ]);
    });

    it('is told even if the next process already runs', () => {
      const next = { ...reported('n1', report(), 'running', NOON_MS + 900), pid: 4243 };
      expect(story(...HEALTHY, lost('n2', 'n1', 100), started('n1', 700), next)).toEqual([
        'n1 ended, and has a new process',
        LOST,
        'n1 started in term 1; its log ends at entry 4',
      ]);
    });
  });

  it('a connection that was lost long before a crash stays above it', () => {
    const crash = reported('n1', null, 'crashed', NOON_MS + 1000);
    expect(story(...HEALTHY, lost('n2', 'n1', 0), lost('n3', 'n1', 950), crash)).toEqual([
      'n2 lost its connection to n1',
      'n1 crashed: its process is gone',
      'n3 lost its connection to n1',
    ]);
  });

  it('events with others in between are merged only if they happen at the same moment', () => {
    const first = [lost('n2', 'n1', 0), started('n3', 100)];
    const start = 'n3 started in term 1; its log ends at entry 4';
    expect(story(...first, lost('n4', 'n1', 400))).toEqual(['n2 and n4 lost their connection to n1', start]);
    expect(story(...first, lost('n4', 'n1', 600))).toEqual([
      'n2 lost its connection to n1',
      start,
      'n4 lost its connection to n1',
    ]);
  });

  it('a late vote does not look like another election', () => {
    const asked = event({ type: 'electionStarted', node: 'n3', term: 3, preVote: true }, 0);
    const answered = (voter: string, afterMs: number) =>
      event({ type: 'voteReceived', node: 'n3', term: 3, voter, preVote: true, granted: true }, afterMs);
    const stood = event({ type: 'electionStarted', node: 'n3', term: 4, preVote: false }, 2);
    expect(story(asked, answered('n1', 1), stood, answered('n2', 3), answered('n1', 4))).toEqual([
      'n3 started a pre-vote for term 4; granted: n1',
      'n3 started an election for term 4',
      'n2 granted n3 a pre-vote for term 4',
    ]);
  });

  it('a vote that arrives after a fault has healed appears below the healing', () => {
    const asked = event({ type: 'electionStarted', node: 'n3', term: 6, preVote: true }, 0);
    const healed = event({ type: 'faultsChanged', node: 'n2', term: 6, faults: [] }, 10);
    const vote = { type: 'voteReceived', node: 'n3', term: 6, voter: 'n2', preVote: true } as const;
    const wanted = ['n3 started a pre-vote for term 7', 'n2 has no injected faults'];
    expect(story(asked, healed, event({ ...vote, granted: true }, 20))).toEqual([
      ...wanted,
      'n2 granted n3 a pre-vote for term 7',
    ]);
    expect(story(asked, healed, event({ ...vote, granted: false }, 20))).toEqual([
      ...wanted,
      'n2 refused n3 a pre-vote for term 7',
    ]);
  });

  it('the events of a node stay in order when its clock is set back', () => {
    expect(story(lost('n2', 'n1', 5000), leads('n2', 4, 1000), found('n2', 'n1', 1100))).toEqual([
      'n2 lost its connection to n1',
      'n2 leads in term 4',
      'n2 connected to n1',
    ]);
  });

  it('the time without a leader starts when the last leader was lost', () => {
    expect(
      story(
        leads('n1', 3, 0),
        lost('n2', 'n1', 10_000),
        found('n2', 'n1', 11_000),
        lost('n2', 'n1', 60_000),
        leads('n2', 4, 60_300),
      ).at(-1),
    ).toBe('n2 leads in term 4 (300 ms without a leader)');
  });

  describe('injected faults', () => {
    const faulty = (node: string, afterMs: number, ...faults: readonly string[]): Observation =>
      event({ type: 'faultsChanged', node, term: null, faults }, afterMs);

    it('that affect several nodes in the same way share a sentence', () => {
      const cut = 'link with n1 is cut';
      expect(
        story(
          faulty('n2', 0, cut),
          faulty('n1', 1, 'isolated'),
          faulty('n3', 2, cut),
          ...['n1', 'n2', 'n3'].map((node) => faulty(node, 900)),
        ),
      ).toEqual([
        'n2 and n3 have an injected fault: link with n1 is cut',
        'n1 has an injected fault: isolated',
        'n1, n2 and n3 have no injected faults',
      ]);
    });

    it('are listed again if they begin again at once', () => {
      expect(story(faulty('n1', 0, 'isolated'), faulty('n1', 9), faulty('n1', 20, 'isolated'))).toHaveLength(
        3,
      );
    });

    it('take the leader away only if they cut it off', () => {
      const next = (...faults: readonly string[]) =>
        story(leads('n1', 3, 0), faulty('n1', 1000, ...faults), leads('n2', 4, 1300)).at(-1);
      const replaced = 'n2 leads in term 4 (300 ms without a leader)';
      expect(next('isolated')).toBe(replaced);
      expect(next('disk is full', 'link with all nodes except n3 is cut')).toBe(replaced);
      expect(next('disk is full', 'link with n3 is cut')).toBe('n2 leads in term 4');
    });
  });
});

it('reports each configuration once, with the nodes that have it', () => {
  const configuration = (voters: string[], votersOutgoing: string[] = [], learners: string[] = []) => ({
    ...{ voters, votersOutgoing, learners, removed: [], addresses: [] },
  });
  const members = (
    type: 'configurationChanged' | 'configurationCommitted',
    node: string,
    afterMs: number,
    value: ReturnType<typeof configuration>,
  ) => event({ type, node, term: 3, index: 20, configuration: value }, afterMs);
  const joint = configuration(['n1', 'n2'], ['n1'], ['n3']);
  const final = configuration(['n1', 'n2'], [], ['n3']);
  expect(
    story(
      members('configurationChanged', 'n1', 0, joint),
      members('configurationChanged', 'n2', 1, joint),
      members('configurationCommitted', 'n1', 2, joint),
      members('configurationChanged', 'n1', 3, final),
      members('configurationCommitted', 'n1', 4, final),
      members('configurationCommitted', 'n2', 5, final),
    ),
  ).toEqual([
    'old voters n1; new voters n1, n2; learners n3: in force on n1 and n2',
    'voters n1, n2; learners n3: in force on n1',
    'voters n1, n2; learners n3: committed by n1 and n2',
  ]);
});
