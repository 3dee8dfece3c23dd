/** Tests each invariant of Paxos with runs that satisfy it and runs that violate it. */
import { describe, expect, it } from 'vitest';
import type { PaxosMessage } from '../../../../../src/protocols/paxos/messages.js';
import { Register, type RegisterValue } from '../../../../../src/protocols/paxos/register.js';
import type { Core } from '../../../../../src/verify/sim/checkers/paxos/invariant.js';
import { paxosInvariants } from '../../../../../src/verify/sim/checkers/paxos/invariants.js';
import { Observed } from '../../../../../src/verify/sim/checkers/paxos/observed.js';
import { ViolationError } from '../../../../../src/verify/sim/violation.js';

const NODES = ['n1', 'n2', 'n3'];
const KEY = '\0k';

const ballot = (counter: number, nodeId = 'n1') => ({ counter, nodeId });
const value = (state: string | null): RegisterValue => ({ state, changes: [] });

/** The fields of a core that invariants read. */
interface Shape {
  readonly promised?: number;
  readonly accepted?: number;
  readonly state?: string | null;
  /** The ballot of the current round, and the newest accepted ballot that it found. */
  readonly round?: readonly [number, number | null];
  readonly floor?: number;
  readonly isRecovering?: boolean;
  readonly members?: readonly string[];
}

function coreOf({
  promised,
  accepted,
  round,
  state = '',
  floor,
  isRecovering = false,
  members = NODES,
}: Shape): Core {
  const acceptance = accepted === undefined ? null : { ballot: ballot(accepted), value: value(state) };
  const register = promised === undefined ? null : new Register(ballot(promised), acceptance);
  const under = round && {
    ballot: ballot(round[0]),
    newest: round[1] === null ? null : { ballot: ballot(round[1]), value: value('') },
  };
  const ballots = register && { promised: register.promised, accepted: register.accepted?.ballot ?? null };
  return {
    register: () => register,
    durable: { registers: { ballots: () => ballots }, tombstones: new Set(state === null ? [KEY] : []) },
    round: () => under ?? null,
    floor: floor === undefined ? null : ballot(floor),
    isRecovering,
    members,
    nodes: members,
    isQuorum: (nodes: Iterable<string>) => [...nodes].length >= 2,
  } as unknown as Core;
}

/** Checks one invariant in the way the simulation does. */
class Watched {
  private readonly observed = new Observed();
  private readonly checker;

  constructor(name: string) {
    const invariant = paxosInvariants.find((each) => each.name === name);
    if (invariant === undefined) throw new Error(`unknown invariant ${name}`);
    this.checker = invariant.checker(this.observed);
  }

  send(message: PaxosMessage, core: Core = coreOf({})): this {
    this.observed.sent(message, core);
    this.checker.sent?.(message, core);
    return this;
  }

  damage(node: string): this {
    this.checker.damaged?.(node);
    return this;
  }

  restart(node: string, core: Core): this {
    this.checker.started?.(node, core);
    return this.step(node, core);
  }

  step(node: string, core: Core): this {
    this.observed.stepped(node, core);
    this.checker.stepped?.(node, core);
    return this;
  }
}

const base = { groupId: 1, version: 0, key: KEY };
const accept = (counter: number, state: string | null = 'a'): PaxosMessage => ({
  ...base,
  from: 'n1',
  to: 'n2',
  type: 'accept',
  ballot: ballot(counter),
  age: 0,
  value: value(state),
  next: null,
});
const accepted = (from: string, counter: number): PaxosMessage => ({
  ...base,
  from,
  to: 'n1',
  type: 'accepted',
  ballot: ballot(counter),
  nextPromised: false,
});
const promise = (from: string, counter: number): PaxosMessage => ({
  ...base,
  from,
  to: 'n1',
  type: 'promise',
  ballot: ballot(counter),
  accepted: null,
});
const chosen = (counter: number): PaxosMessage => ({
  groupId: 1,
  version: 0,
  from: 'n1',
  to: 'n2',
  type: 'chosen',
  registers: [{ key: KEY, ballot: ballot(counter) }],
});

/** The messages of a complete collection, after which the tombstone with this ballot may be removed. */
function collection(counter: number): PaxosMessage[] {
  const registers = [{ key: KEY, ballot: ballot(counter) }];
  const collecting = { groupId: 1, version: 0, collection: 9 };
  return [
    accept(counter, null),
    accepted('n2', counter),
    accepted('n3', counter),
    { ...collecting, from: 'n1', to: 'n2', type: 'invalidate', registers },
    { ...collecting, from: 'n2', to: 'n1', type: 'agesRaised' },
    { ...collecting, from: 'n3', to: 'n1', type: 'agesRaised' },
  ];
}

function sent(name: string, messages: readonly PaxosMessage[], core?: Core): Watched {
  return messages.reduce((watched, message) => watched.send(message, core), new Watched(name));
}

describe('one value per ballot', () => {
  it('accepts the same value sent to several nodes, or resent', () => {
    sent('one value per ballot', [accept(1, 'a'), accept(1, 'a'), accept(2, 'b')]);
  });

  it('rejects another value, or a tombstone, with the same ballot', () => {
    for (const other of ['b', null]) {
      expect(() => sent('one value per ballot', [accept(1, 'a'), accept(1, other)])).toThrow(ViolationError);
    }
  });
});

describe('promises are kept', () => {
  const name = 'promises are kept';

  it('accepts a promise that is kept or raised', () => {
    sent(name, [promise('n2', 3), accepted('n2', 3)])
      .step('n2', coreOf({ promised: 3, accepted: 3 }))
      .restart('n2', coreOf({ promised: 5, accepted: 3 }));
  });

  it('rejects a promise that is lowered or lost', () => {
    for (const shape of [{ promised: 2 }, {}]) {
      expect(() => sent(name, [promise('n2', 3)]).restart('n2', coreOf(shape))).toThrow(ViolationError);
    }
  });

  it('accepts a lost promise after damage if the recovered node has a higher floor', () => {
    const recovering = coreOf({ isRecovering: true });
    const damaged = (): Watched =>
      sent(name, [promise('n2', 3)])
        .damage('n2')
        .restart('n2', recovering);
    damaged().step('n2', coreOf({ floor: 4 }));
    for (const shape of [{}, { floor: 2 }]) {
      expect(() => damaged().step('n2', coreOf(shape))).toThrow(ViolationError);
    }
    expect(() => sent(name, [promise('n2', 3)]).restart('n2', recovering)).toThrow(ViolationError);
    expect(() =>
      sent(name, [promise('n2', 3)])
        .damage('n2')
        .restart('n2', coreOf({})),
    ).toThrow(ViolationError);
  });

  it('accepts a removed register only after a complete collection', () => {
    sent(name, collection(4)).step('n2', coreOf({}));
    for (const left of collection(4).slice(1)) {
      const messages = collection(4).filter((message) => JSON.stringify(message) !== JSON.stringify(left));
      const watched = sent(name, [promise('n2', 4), ...messages]);
      expect(() => watched.step('n2', coreOf({})), left.type).toThrow(ViolationError);
    }
  });
});

describe('promises are kept while the members change:', () => {
  const name = 'promises are kept';
  const collectedAmong = (members: readonly string[]): Watched => {
    const messages = collection(4).filter(({ from }) => members.includes(from));
    return sent(name, [promise('n2', 4), ...messages], coreOf({ members }));
  };

  it('a register is removed once all members of that time have answered', () => {
    collectedAmong(['n1', 'n2']).step('n2', coreOf({}));
    expect(() => collectedAmong(['n1', 'n2', 'n4']).step('n2', coreOf({}))).toThrow(ViolationError);
  });

  it('the only member removes its tombstones without a message, and no other register', () => {
    const members = ['n2'];
    const removed = (state: string | null): Watched =>
      sent(name, [promise('n2', 4)])
        .step('n2', coreOf({ members, promised: 4, accepted: 4, state }))
        .step('n2', coreOf({ members }));
    removed(null);
    expect(() => removed('a')).toThrow(ViolationError);
  });
});

describe('accepted values are durable', () => {
  const name = 'accepted values are durable';

  it('accepts a restart with the accepted value or a newer one', () => {
    for (const at of [3, 4]) {
      sent(name, [accepted('n2', 3)]).restart('n2', coreOf({ promised: 4, accepted: at }));
    }
    sent(name, collection(4)).restart('n2', coreOf({}));
  });

  it('rejects a restart without the accepted value, or with an older one', () => {
    for (const shape of [{}, { promised: 3 }, { promised: 3, accepted: 2 }]) {
      expect(() => sent(name, [accepted('n2', 3)]).restart('n2', coreOf(shape))).toThrow(ViolationError);
    }
  });

  it('rejects a restart without a value for which the proposer counted itself toward the majority', () => {
    const has = coreOf({ promised: 3, accepted: 3 });
    const needed = sent(name, [accepted('n2', 3), chosen(3)], has);
    expect(() => needed.restart('n1', coreOf({ promised: 3 }))).toThrow(ViolationError);
    const spare = sent(name, [accepted('n2', 3), accepted('n3', 3), chosen(3)], has);
    spare.restart('n1', coreOf({ promised: 3 }));
  });
});

describe('chosen by a majority', () => {
  it('accepts a value that one other node of three has accepted', () => {
    sent('chosen by a majority', [accept(3), accepted('n2', 3), chosen(3)]);
  });

  it('rejects a value that no other node has accepted with this ballot', () => {
    for (const messages of [[chosen(3)], [accepted('n2', 2), chosen(3)]]) {
      expect(() => sent('chosen by a majority', messages)).toThrow(ViolationError);
    }
  });
});

describe('chosen values stay chosen', () => {
  const name = 'chosen values stay chosen';
  const from = (round: readonly [number, number | null]) => coreOf({ round });

  it('accepts later ballots that build on the chosen value, and any earlier ballots', () => {
    new Watched(name)
      .send(chosen(3))
      .send(accept(5), from([5, 3]))
      .send(accept(7), from([7, 5]))
      .send(accept(2), from([2, null]));
  });

  it('rejects a later ballot that builds on an older value, or on none', () => {
    for (const basis of [1, null]) {
      const watched = new Watched(name).send(chosen(3));
      expect(() => watched.send(accept(5), from([5, basis]))).toThrow(ViolationError);
      const before = new Watched(name).send(accept(5), from([5, basis]));
      expect(() => before.send(chosen(3)), 'the value is known to be chosen only afterwards').toThrow(
        ViolationError,
      );
    }
  });

  it('accepts a new value after a tombstone was removed', () => {
    sent(name, [chosen(3), ...collection(4)]).send(accept(6), from([6, null]));
  });
});
