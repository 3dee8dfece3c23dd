/** Reads a ring from a file, written by `ring show --json` or by hand. */
import * as v from 'valibot';
import { parseJson } from '../../../base/input/json-file.js';
import { checkShape, fields } from '../../../base/input/schema.js';
import { readUserFile } from '../../../base/input/user-file.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import { HASH_NAMES, Ring } from '../../../protocols/ring/index.js';
import { withRingErrors } from './ring-errors.js';

/** The ring checks the values. */
const NODE = fields({ name: v.string(), weight: v.optional(v.number()) });
const RING = fields({
  hash: v.optional(v.pipe(v.string(), v.trim(), v.toLowerCase(), v.picklist(HASH_NAMES))),
  virtualNodes: v.optional(v.number()),
  nodes: v.array(v.lazy((node) => (typeof node === 'string' ? v.string() : NODE))),
});

/** Options that the file omits are taken from `like`. Throws a `UserError`. */
export function readRing(file: string, like: Ring): Ring {
  const source = {
    name: file,
    code: 'MALFORMED_RING',
    hint: 'Create a valid file with: conclave ring show --json > FILE',
  };
  const parsed = parseJson(readUserFile(file, 'FILE_NOT_READABLE'), source);
  checkFormat('ring', file, parsed, 'usage');
  const { nodes, ...options } = checkShape(RING, parsed, source);
  // Each hash has its own default number of virtual nodes.
  const defaults = 'hash' in options ? {} : { hash: like.hash, virtualNodes: like.virtualNodes };
  return withRingErrors(() => Ring.of(nodes, { ...defaults, ...options }));
}
