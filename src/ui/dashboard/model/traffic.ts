/** The messages that are on their way between nodes, and the rule of the protocol that was at work last. */
import type { ClusterEvent } from '../../../contracts/trace/events.js';
import { isHeartbeat, type SentMessage } from '../../../contracts/trace/peer-message.js';
import { RULES, type Rule, ruleOfEvent, ruleOfMessage } from '../../../contracts/trace/rules.js';

/** Messages are remembered for so long after they arrived, to be drawn slower than they were. */
const KEPT_MS = 3000;
const MESSAGES_MAX = 80;
/** Heartbeats come all the time: they explain themselves only if nothing else has happened for so long. */
const QUIET_MS = 6000;

export interface ObservedMessage extends SentMessage {
  /** A heartbeat, or an answer that confirms what was known. */
  readonly isRepetition: boolean;
  /** In a scenario: the keys of the user act on it. */
  readonly isSelected?: boolean;
}

export interface Traffic {
  /** In the order in which they were reported. */
  readonly messages: readonly ObservedMessage[];
  /** Null: nothing that shows a rule was seen yet. */
  readonly rule: Rule | null;
  readonly ruleMs: number;
  /** The match index that each follower reported last, to recognize repetitions. */
  readonly matched: Readonly<Record<string, number>>;
}

export const NO_TRAFFIC: Traffic = { messages: [], rule: null, ruleMs: 0, matched: {} };

export function trafficAfterMessage(traffic: Traffic, sent: SentMessage): Traffic {
  const { from, message, timeMs } = sent;
  const recent = traffic.messages.filter((one) => (one.arrivesMs ?? one.timeMs) > timeMs - KEPT_MS);
  const isRoutine = isRepetition(traffic, sent);
  const messages = [...recent, { ...sent, isRepetition: isRoutine }].slice(-MESSAGES_MAX);
  const matched =
    message.type === 'appendEntriesResponse' && message.success
      ? { ...traffic.matched, [from]: message.matchIndex }
      : traffic.matched;
  const known = { ...traffic, messages, matched };
  if (isRoutine && traffic.rule !== null && timeMs - traffic.ruleMs < QUIET_MS) return known;
  return { ...known, rule: isRoutine ? RULES.heartbeat : ruleOfMessage(message), ruleMs: timeMs };
}

export function trafficAfterEvent(traffic: Traffic, event: ClusterEvent): Traffic {
  const rule = ruleOfEvent(event);
  return rule === null || event.time < traffic.ruleMs ? traffic : { ...traffic, rule, ruleMs: event.time };
}

export function isRepetition({ matched }: Traffic, { from, message }: SentMessage): boolean {
  if (isHeartbeat(message)) return true;
  return message.type === 'appendEntriesResponse' && message.success && message.matchIndex === matched[from];
}
