/** Adds the log of an etcd process to that of its node, as far as it concerns people: elections, warnings and errors. */
import type { ReplicaEvent } from '../../../contracts/trace/events.js';
import { FatalError } from '../process/fatal-error.js';
import type { NodeLog } from '../process/node-log.js';
import { electionEvent, type MemberNames } from './election-events.js';

/** etcd logs JSON objects (zap), with a few lines of text among them. */
interface EtcdLine {
  readonly level: string;
  readonly msg: string;
  readonly fields: Readonly<Record<string, unknown>>;
}

export interface EtcdLogTargets {
  readonly log: NodeLog;
  /** Elections; the node logs its events itself. */
  readonly record: (event: ReplicaEvent) => void;
}

/** Any other counts as `error`: `fatal` is for the last line of a node. */
const LEVELS = ['debug', 'info', 'warn'] as const;
/** The time is that of the node's own line. */
const LEFT_OUT = new Set(['level', 'ts', 'caller', 'msg', 'stacktrace']);
/** Warnings at every start, although nothing is wrong. */
const NOISE =
  /^((established|closed|stopped) .*TCP streaming|failed to find remote peer|exceeded recommended request limit|simple token is not crypto)|required revision has been compacted/;
const LINES_KEPT = 3;

export class EtcdLog {
  /** The newest lines that may say why etcd ends. */
  private readonly last: string[] = [];

  constructor(
    private readonly names: MemberNames,
    private readonly targets: EtcdLogTargets,
  ) {}

  add(line: string): void {
    const { fields, level: given, msg } = parse(this.names.translate(line));
    const event = electionEvent(msg);
    if (event !== null) {
      this.targets.record(event);
      return;
    }
    const level = LEVELS.find((known) => known === given) ?? 'error';
    const text = typeof fields.error === 'string' ? `${msg}: ${fields.error}` : msg;
    const isNews = level !== 'info' && !NOISE.test(text);
    this.targets.log[isNews ? level : 'debug']({ part: 'etcd', ...fields }, msg);
    if (level !== 'error') return;
    this.last.push(text);
    if (this.last.length > LINES_KEPT) this.last.shift();
  }

  /** Why the process ended without having been stopped. */
  explain(end: string): FatalError {
    const reasons = [...new Set(this.last)];
    const reason = reasons.length === 0 ? '' : ` Its last errors: ${reasons.join('; ')}`;
    return new FatalError('ETCD_ENDED', `The etcd process of this node ended (${end}).${reason}`);
  }
}

function parse(line: string): EtcdLine {
  try {
    const parsed: unknown = JSON.parse(line);
    if (typeof parsed === 'object' && parsed !== null && 'msg' in parsed && 'level' in parsed) {
      const fields = Object.fromEntries(Object.entries(parsed).filter(([name]) => !LEFT_OUT.has(name)));
      return { level: String(parsed.level), msg: String(parsed.msg), fields };
    }
  } catch {
    // A line of text.
  }
  return { level: / [EC] \| |panic|fatal/i.test(line) ? 'error' : 'info', msg: line, fields: {} };
}
