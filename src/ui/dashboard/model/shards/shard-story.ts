/** The timeline of a whole cluster with shards. Of each group it has only the outcomes; an opened shard has the details. */
import { describeConfiguration } from '../../../../contracts/trace/describe-event.js';
import { type ClusterEvent, isAboutNode } from '../../../../contracts/trace/events.js';
import { storyOf } from '../timeline/event-story.js';
import { noted } from '../timeline/notes.js';
import type { Account, Tone } from '../timeline/timeline-entry.js';
import { withoutGroup } from './opened-shard.js';

/** Null for events that are left out. */
export function shardStoryOf(event: ClusterEvent): Account | null {
  if (isAboutNode(event)) return storyOf(withoutGroup(event));
  const { node, shard, time } = event;
  const group = shard === undefined ? 'metadata group' : `shard ${shard}`;
  const note = (kind: string, tone: Tone, text: string): Account => ({
    ...noted(kind, node, time, tone, text),
    reporter: node,
  });
  switch (event.type) {
    case 'roleChanged': {
      const text = `${group}: ${node} leads in term ${event.term}`;
      const tone = shard === undefined ? 'quiet' : 'leader';
      return event.to === 'leader' ? note('group leader', tone, text) : null;
    }
    case 'configurationCommitted': {
      const { configuration, index } = event;
      if (configuration.votersOutgoing.length > 0) return null;
      const text = `${group}: ${describeConfiguration(configuration)}`;
      const tone = configuration.learners.length > 0 ? 'quiet' : 'good';
      return { ...note('group members', tone, text), key: `${text} ${index}` };
    }
    case 'recoveryStarted':
    case 'recoveryEnded':
      // Every new replica of a shard starts with a recovery.
      return shard === undefined ? storyOf(event) : null;
    default:
      return null;
  }
}
