/** A command as COMMAND and COMMAND INFO show it. Key specifications lack Redis's notes, which are prose. */
import { fixedRange, type KeySpecification } from '../../../base/resp/catalog/key-specification.js';
import type { CommandSpecification } from '../../../base/resp/catalog/specification.js';
import { MapReply, type Reply, SetReply, SimpleString } from '../../../base/resp/reply.js';
import { categoriesOf } from './command-categories.js';

export function commandInfo(command: CommandSpecification): Reply {
  const { arity, flags, keys, name, subcommands, tips } = command;
  const { first, last, step } = fixedRange(keys) ?? { first: 0, last: 0, step: 0 };
  return [
    name.toLowerCase(),
    arity,
    flagSet(shownFlags(flags)),
    first,
    last,
    step,
    flagSet(categoriesOf(command).map((category) => `@${category}`)),
    new SetReply(tips),
    new SetReply(keys.map(keyInfo)),
    subcommands === null ? new SetReply([]) : [...subcommands.values()].map(commandInfo),
  ];
}

export function flagSet(flags: readonly string[]): Reply {
  return new SetReply(flags.map((flag) => new SimpleString(flag)));
}

/** Redis keeps one flag to itself. */
function shownFlags(flags: readonly string[]): readonly string[] {
  return flags.filter((flag) => flag !== 'may_replicate');
}

function keyInfo(specification: KeySpecification): Reply {
  const [begin, find] = searchSteps(specification);
  const variable = specification.useIn === undefined ? [] : ['variable_flags'];
  return new MapReply([
    ['flags', flagSet([...specification.use.split(' '), ...variable])],
    ['begin_search', begin],
    ['find_keys', find],
  ]);
}

/** Where a client begins to search, and how it finds the keys from there. */
function searchSteps(specification: KeySpecification): readonly [Reply, Reply] {
  switch (specification.type) {
    case 'range': {
      const { first, last, step } = specification;
      const lastkey = last < 0 ? last : last - first;
      return [
        searchStep('index', { index: first }),
        searchStep('range', { lastkey, keystep: step, limit: 0 }),
      ];
    }
    case 'counted':
      return [
        searchStep('index', { index: specification.position }),
        searchStep('keynum', { keynumidx: 0, firstkey: 1, keystep: specification.step }),
      ];
    case 'keyword':
      return [
        searchStep('keyword', { keyword: specification.keyword, startfrom: specification.earliest }),
        searchStep('range', { lastkey: 0, keystep: 1, limit: 0 }),
      ];
    case 'streams':
      return [
        searchStep('keyword', { keyword: 'STREAMS', startfrom: specification.earliest }),
        searchStep('range', { lastkey: -1, keystep: 1, limit: 2 }),
      ];
    case 'unknown':
      return [searchStep('unknown', {}), searchStep('unknown', {})];
  }
}

function searchStep(type: string, fields: Readonly<Record<string, Reply>>): Reply {
  return new MapReply([
    ['type', type],
    ['spec', new MapReply(Object.entries(fields))],
  ]);
}
