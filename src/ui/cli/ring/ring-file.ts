/** Reads a ring from a file, written by `ring show --json` or by hand. */

import * as v from 'valibot';
import { parseJson } from '../../../base/input/json-file.js';
import { checkShape, fields } from '../../../base/input/schema.js';
import { readUserFile } from '../../../base/input/user-file.js';
import { quote } from '../../../base/text/printable.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import { HASH_NAMES, Ring } from '../../../protocols/ring/index.js';
import { withRingErrors } from './ring-errors.js';

/** The ring checks the values. */
const NODE = fields({ name: v.string(), weight: v.optional(v.number()) });
const RING = fields({
  hash: v.optional(v.pipe(v.string(), v.trim(), v.toLowerCase(), v.picklist(HASH_NAMES))),
  virtualNodes: v.optional(v.number()),
  nodes: v.array(v.lazy((node) => (typeof node === 'string' ? v.string() : NODE))),
  zones: v.optional(v.custom<Ring['zones']>(() => true)),
});

/** White space, and characters without width that come with copied text. */
const UNSEEN_AT_ENDS = /^[\s\p{Cf}]+|(?<![\s\p{Cf}])[\s\p{Cf}]+$/gu;

/** Options that the file omits are taken from `like`. Throws a `UserError`. */
export function readRing(file: string, like: Ring, warn?: (sentence: string) => void): Ring {
  const source = {
    name: file,
    code: 'MALFORMED_RING',
    hint: 'Create a valid file with: conclave ring show --json > FILE',
  };
  const parsed = parseJson(readUserFile(file, 'FILE_NOT_READABLE'), source);
  checkFormat('ring', file, parsed, 'usage');
  const { nodes, ...options } = checkShape(RING, parsed, source);
  // Names are not trimmed: they are hashed, so the file of a ring that has such a name would get other owners.
  for (const name of nodes.map((node) => (typeof node === 'string' ? node : node.name))) {
    const plain = name.replaceAll(UNSEEN_AT_ENDS, '');
    if (plain === name) continue;
    warn?.(
      `In ${file}, the node ${quote(name)} begins or ends with space, so it is not the node ${quote(plain)}. If you mean that one, remove the space.`,
    );
  }
  // Each hash has its own default number of virtual nodes.
  const defaults = 'hash' in options ? {} : { hash: like.hash, virtualNodes: like.virtualNodes };
  return withRingErrors(() => Ring.of(nodes, { zones: like.zones, ...defaults, ...options }));
}
