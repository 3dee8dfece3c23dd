/**
 * Tells which requests may publish a message, before they run. A script counts if its text or one of its arguments names the command. Treating
 * all scripts so would make every pipeline of them wait whenever it turns to another shard.
 */

import { scriptTraits } from '../../../../../base/resp/catalog/scripts.js';
import type { BinaryString } from '../../../../../base/resp/reply.js';
import type { WriteCommand } from '../../../../store/command.js';
import type { Answer } from '../../../contract/engine.js';

const IN_TEXT = /publish\b/i;
const NAME = /^s?publish$/i;
const SCRIPTS_MAX = 10_000;

export class PublishingRequests {
  /** By the hash of a script, which settles its text for good. One that is being looked up counts as publishing. */
  private readonly publishes = new Map<string, boolean>();

  constructor(private readonly findScript: (hash: string, command: WriteCommand, answer: Answer) => void) {}

  mayPublish(command: WriteCommand, whole: WriteCommand = command): boolean {
    if (command.kind === 'clock') return false;
    if (command.kind === 'transaction') return command.commands.some((each) => this.mayPublish(each, whole));
    const [verb = '', source = ''] = command.arguments;
    const traits = scriptTraits(verb);
    if (traits === undefined) return verb === 'PUBLISH' || verb === 'SPUBLISH';
    if (command.arguments.some((word) => NAME.test(word))) return true;
    return traits.source === 'text'
      ? IN_TEXT.test(source)
      : (this.publishes.get(source) ?? this.learn(source, whole));
  }

  private learn(hash: BinaryString, request: WriteCommand): boolean {
    const { publishes } = this;
    if (publishes.size >= SCRIPTS_MAX) publishes.clear();
    publishes.set(hash, true);
    this.findScript(hash.toLowerCase(), request, (text) => {
      if (typeof text === 'string') publishes.set(hash, IN_TEXT.test(text));
      else publishes.delete(hash);
    });
    return publishes.get(hash) ?? true;
  }
}
