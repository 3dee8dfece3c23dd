/** Reads the body of one message between nodes, by the usual names of types and fields. */

import { isObject } from '../../../base/text/json.js';
import {
  type Append,
  type Body,
  type Field,
  type FieldNames,
  NODE_NAME,
  REPLY_KINDS,
  type Reading,
  type Reply,
  type Request,
} from './reading.js';

const INDEX = '(index|idx|ix|length|len|size)';

/** All names are compared in lower case, and without separators. */
const FIELD_SPELLINGS: Readonly<Record<Field, RegExp>> = {
  term: /^(c|cur|curr|current|my|node|sender|leaders?|candidates?|follower|voter|election)?term(id|no|num|number)?$/,
  candidateId: /^(cid|cand(idate)?(id|name)?)$/,
  lastLogIndex: new RegExp(`^(c|cand|candidate)?(last(log|entry)*${INDEX}|lastlog|log(length|len|size))$`),
  lastLogTerm: /^(c|cand|candidate)?(last(log|entry)*|log)term$/,
  voteGranted: /^(is)?((vote)?(grant|granted|given)(vote)?|voted?)$/,
  preVote: /^(is)?pre(vote|election)?$/,
  leaderId: /^leader(id|name)?$/,
  prevLogIndex: new RegExp(`^(prev|previous|prefix)(log|entry)*${INDEX}?$`),
  prevLogTerm: /^(prev|previous|prefix)(log|entry)*term$/,
  entries: /^((log|new)?(entries|entry)|ents|suffix|logs?)$/,
  leaderCommit: new RegExp(`^(leaders?)?commit(t?ed)?(logs?)?${INDEX}?$`),
  success: /^(is)?(suc+es+(ful)?|succeeded|ok|accept(ed)?|appended|ack|result)$/,
  matchIndex: new RegExp(`^((match(ed)?|ack(ed)?)${INDEX}?|(next|last|lastlog|log)${INDEX}|lastappended)$`),
};
const REFUSAL_FIELD = /^(is)?(reject(ed)?|denied|refused|failed)$/;

const PRE_VOTE_TYPE = /pre(vote|elect|req|cand)|poll|probe|straw|canvass/;
const VOTE_TYPE = /vote|^rv/;
const APPEND_TYPE = /append|replicat|^ae|^msgapp|^log(req|res)/;
const HEARTBEAT_TYPE = /heartbeat|keepalive|^hb|^ping/;
const REPLY_TYPE = /^(reply|response)|(res|resp|response|reply|result|ok|ack|answer)(rpc|msg|message)?$/;
const YES_TYPE = /grant|accepted|success/;
const NO_TYPE = /reject|den(y|ied)|refuse|fail|notgrant/;
/** In the type as it is written, since "replication_ack" has these letters too. */
const NACK_TYPE = /(?<![a-z])nack|Nack|(?<![A-Z])NACK/;
const CLIENT_TYPE = /^(read|write|cas|init)(ok)?$|^error$|^msgprop|forward|proxy|redirect|client/;

const CLIENT_ANSWER = /^(read|write|cas)ok$|^error$/;
const ETCD_REQUEST = /^msg((request)?(pre)?vote|app(end)?|heartbeat|snap(shot)?)$/;
const ETCD_REPLY = /^msg((request)?(pre)?vote|app(end)?)resp(onse)?$/;
/** An index and a term in one object, such as `prev_log_id`. */
const POSITION_FIELD = /^((?:prev|previous|last)(?:log|entry)*)(?:id|pos|position)?$/;

/** Names, numbers and ids are shorter. A longer text may be encoded entries. */
const PLAIN_TEXT_LENGTH_MAX = 40;
const NESTING_MAX = 2;

const plain = (name: string): string => name.toLowerCase().replace(/[^a-z\d]/g, '');
const isBulky = (value: unknown): boolean =>
  typeof value === 'string'
    ? value.length > PLAIN_TEXT_LENGTH_MAX
    : typeof value === 'object' && value !== null;

/** The fields of a body, and those of an object within it such as `payload`. */
class Fields {
  readonly all: [name: string, value: unknown][] = [];

  constructor(
    body: Body,
    private readonly names: FieldNames,
    nestingMax = NESTING_MAX,
  ) {
    let level = [body];
    for (let depth = 0; depth <= nestingMax; depth += 1) {
      const found = level.flatMap((one) => Object.entries(one));
      level = [];
      for (const [name, value] of found) {
        const position = POSITION_FIELD.exec(plain(name))?.[1];
        if (isObject(value) && position !== undefined)
          for (const [part, inner] of Object.entries(value))
            this.all.push([/^(term|index|idx)$/i.test(part) ? position + plain(part) : plain(part), inner]);
        else if (isObject(value) && !this.is('entries', plain(name))) level.push(value);
        else this.all.push([plain(name), value]);
      }
    }
  }

  is(field: Field, name: string): boolean {
    return this.isNamed(field, name) || FIELD_SPELLINGS[field].test(name);
  }

  isNamed(field: Field, name: string): boolean {
    const own = this.names[field];
    return own !== undefined && [own].flat().some((one) => plain(one) === name);
  }

  /** A name that the user has given goes before the usual ones. */
  value(field: Field, fits: (value: unknown) => boolean = () => true): unknown {
    const found = this.all.filter(([name, value]) => this.is(field, name) && fits(value));
    // A structure for all messages also has a `lastLogIndex`, which a reply leaves at 0.
    const best =
      found.find(([name]) => this.isNamed(field, name)) ?? found.find(([name]) => name.startsWith('match'));
    return (best ?? found[0])?.[1];
  }

  /** For a name whose meaning depends on the message. */
  integerCalled(...names: string[]): number | null {
    const found = this.all.find(([name, value]) => names.includes(name) && Number.isSafeInteger(value));
    return (found?.[1] as number | undefined) ?? null;
  }

  integer(field: Field): number | null {
    return (this.value(field, Number.isSafeInteger) as number | undefined) ?? null;
  }

  boolean(field: Field): boolean | null {
    return (this.value(field, (value) => typeof value === 'boolean') as boolean | undefined) ?? null;
  }
}

/** A reply whose own words do not say what it answers. */
export type VagueReply = Omit<Reply, 'kind'> & { readonly kind: 'reply' };

/** `asked`: the kind of request that the message is known to answer. */
export function readBody(
  body: Body,
  from: string,
  names: FieldNames,
  asked: Request['kind'] | null = null,
): Reading | VagueReply {
  const type = plain(typeOf(body));
  if (CLIENT_TYPE.test(type)) return { kind: 'client', body };
  const fields = new Fields(body, names);
  const hasList = fields.all.some(([, value]) => Array.isArray(value) || isObject(value));
  const hasAnswer = fields.all.some(
    ([name, value]) => name === 'type' && typeof value === 'string' && CLIENT_ANSWER.test(plain(value)),
  );
  if (hasAnswer && !hasList && (fields.integer('term') === null || !isRaftType(type)))
    return { kind: 'client', body };
  const reply = isPaddedRequest(type, fields, from)
    ? null
    : readReply(type, NACK_TYPE.test(typeOf(body)), fields, asked);
  const reading = reply ?? readRequest(type, fields, from, names);
  if (reading !== null) return reading;
  const isOfClient = fields.all.some(([name]) => name === 'key') && fields.integer('term') === null;
  if (isOfClient && !hasList) return { kind: 'client', body };
  return { kind: 'unread', isBulky: Object.values(body).some(isBulky) };
}

export function typeOf({ type }: Body): string {
  return typeof type === 'string' ? type : (JSON.stringify(type) ?? '(no type)');
}

export function isRaftType(type: unknown): boolean {
  return typeof type === 'string' && subjectOf(plain(type), new Fields({}, {})) !== null;
}

const namesRequest = (fields: Fields): boolean =>
  fields.all.some(([name, value]) => name === 'inreplyto' && (value ?? 0) !== 0);

/** With one structure for all messages, a request also has the fields of a reply, and they are false. */
function isPaddedRequest(type: string, fields: Fields, from: string): boolean {
  const isReplyType = [REPLY_TYPE, YES_TYPE, NO_TYPE].some((pattern) => pattern.test(type));
  if (isReplyType || namesRequest(fields) || fields.all.some(([, value]) => value === true)) return false;
  if (ETCD_REQUEST.test(type)) return true;
  const hasBothRequests = fields.integer('prevLogTerm') !== null && fields.integer('lastLogTerm') !== null;
  const isSigned = fields.value('candidateId') === from || fields.value('leaderId') === from;
  return hasBothRequests && type !== 'vote' && isRaftType(type) && (isSigned || /req|entries$/.test(type));
}

function subjectOf(type: string, fields: Fields): Request['kind'] | null {
  const saysPreVote = ([, value]: [string, unknown]): boolean =>
    typeof value === 'string' && plain(value) === 'prevote';
  if (PRE_VOTE_TYPE.test(type) || fields.value('preVote') || fields.all.some(saysPreVote)) return 'preVote';
  if (type.includes('snap')) return 'snapshot';
  if (VOTE_TYPE.test(type)) return 'requestVote';
  return APPEND_TYPE.test(type) || HEARTBEAT_TYPE.test(type) ? 'append' : null;
}

function readReply(
  type: string,
  isNack: boolean,
  fields: Fields,
  asked: Request['kind'] | null,
): Reply | VagueReply | null {
  const [isGranted, isSuccess] = [fields.boolean('voteGranted'), fields.boolean('success')];
  const subject =
    asked ?? subjectOf(type, fields) ?? (isGranted !== null && isSuccess === null ? 'requestVote' : null);
  // One structure may serve for both replies, so the request decides which field counts.
  const said =
    subject === 'append' || subject === 'snapshot' ? (isSuccess ?? isGranted) : (isGranted ?? isSuccess);
  const isRefused = fields.all.find(
    ([name, value]) => REFUSAL_FIELD.test(name) && typeof value === 'boolean',
  );
  // A type that ends in "_ok" is only Maelstrom's way to name a reply, and says neither yes nor no.
  const byType = isNack || NO_TYPE.test(type) ? false : YES_TYPE.test(type) || null;
  const isYes = said ?? (isRefused === undefined ? byType : !isRefused[1]);
  const term = fields.integer('term');
  if (subject === null && term === null) return null;
  // A leader may send its next AppendEntries as the reply to a refusal.
  const isAnswer = REPLY_TYPE.test(type) || (namesRequest(fields) && fields.value('entries') === undefined);
  if (isYes === null && !isAnswer) return null;
  const kind = subject === null ? 'reply' : REPLY_KINDS[subject];
  const matchIndex =
    fields.integer('matchIndex') ?? (ETCD_REPLY.test(type) ? fields.integerCalled('index') : null);
  const isLogEnd =
    matchIndex !== null &&
    fields.all.every(
      ([name, value]) => value !== matchIndex || !fields.is('matchIndex', name) || /^(last|log)/.test(name),
    ) &&
    !ETCD_REPLY.test(type);
  return { kind, term, isYes, matchIndex, ...(isLogEnd && { isLogEnd }) };
}

function readRequest(type: string, fields: Fields, from: string, names: FieldNames): Request | null {
  const term = fields.integer('term');
  if (term === null) return null;
  const subject = subjectOf(type, fields);
  // A node may pass on the message of another.
  const isOwn = (field: Field): boolean =>
    (fields.value(field, (value) => NODE_NAME.test(String(value))) ?? from) === from;
  const hasPrevious = fields.integer('prevLogIndex') !== null;
  const lastIncludedIndex = fields.integerCalled('lastincludedindex', 'snapshotindex', 'snapindex');
  if (subject === 'snapshot')
    return isOwn('leaderId') && /install|send|^(msg)?snap(shot)?$/.test(type)
      ? { kind: subject, term, ...(lastIncludedIndex !== null && { lastIncludedIndex }) }
      : null;
  if (subject === 'append' || (subject === null && hasPrevious && fields.value('candidateId') === undefined))
    return isOwn('leaderId') ? readAppend(type, term, fields, names) : null;
  const lastLogTerm = fields.integer('lastLogTerm');
  const lastLogIndex =
    fields.integer('lastLogIndex') ??
    (subject === null || lastLogTerm === null ? null : fields.integerCalled('index'));
  const hasSigns = fields.value('candidateId') === from || (lastLogIndex !== null && lastLogTerm !== null);
  if (!isOwn('candidateId') || !(hasSigns || (subject !== null && /req|ask|^msg(pre)?vote$/.test(type))))
    return null;
  if (subject === 'preVote') return { kind: subject, term, lastLogIndex, lastLogTerm };
  // A switch with an unknown name may mark a pre-vote.
  if (fields.all.some(([, value]) => value === true)) return null;
  return { kind: 'requestVote', term, lastLogIndex, lastLogTerm };
}

function readAppend(type: string, term: number, fields: Fields, names: FieldNames): Append {
  const lists = fields.all.flatMap(([, value]) => (Array.isArray(value) ? [value] : []));
  const named = fields.value('entries');
  const entries = named === undefined && lists.length === 1 ? lists[0] : named;
  const termOf = (entry: unknown): number | null => {
    const own = isObject(entry) ? new Fields(entry, names, 0).integer('term') : null;
    return own !== null && own <= term ? own : null;
  };
  const hides =
    entries === undefined
      ? fields.all.some(([name, value]) => isBulky(value) || name === 'key')
      : entries !== null;
  const isOneEntry = termOf(entries) !== null;
  const list = isOneEntry ? [entries] : Array.isArray(entries) ? entries : null;
  const entryTerms = list?.map(termOf) ?? (hides ? null : []);
  // A heartbeat of a type of its own asks for no check of the log, whatever it carries.
  const isHeartbeat = HEARTBEAT_TYPE.test(type) && entryTerms?.length === 0;
  // etcd and the first edition of Kleppmann's lectures name the previous entry as they name a candidate's last one.
  const logTerm = Array.isArray(entries) || ETCD_REQUEST.test(type) ? fields.integerCalled('logterm') : null;
  const logIndex = logTerm === null ? null : fields.integerCalled('index', 'loglength');
  const prevLogIndex = isHeartbeat ? null : (fields.integer('prevLogIndex') ?? logIndex);
  const leaderCommit = fields.integer('leaderCommit');
  const isBare = isHeartbeat && leaderCommit === null && fields.value('leaderId') === undefined;
  return {
    kind: 'append',
    term,
    prevLogIndex,
    prevLogTerm: fields.integer('prevLogTerm') ?? logTerm,
    entryTerms,
    leaderCommit,
    isBare,
  };
}
