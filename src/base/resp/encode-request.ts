/** A request as a client sends it: an array of bulk strings. */
import type { BinaryString } from './reply.js';

export function encodeRequest(commandArguments: readonly BinaryString[]): Buffer {
  return Buffer.from(requestText(commandArguments), 'latin1');
}

export function requestText(commandArguments: readonly BinaryString[]): BinaryString {
  let text = `*${commandArguments.length}\r\n`;
  for (const argument of commandArguments) text += `$${argument.length}\r\n${argument}\r\n`;
  return text;
}
