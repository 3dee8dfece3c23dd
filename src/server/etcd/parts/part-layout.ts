/**
 * Where the parts of large collections are, after the prefix. Never change this layout.
 *
 *     parts/enabled               the version of the values: see `prefix-mark.ts`
 *     parts/owners/ID             the name of the key that has, or last had, the head with this id
 *     parts/drafts/ID/DRAFT       how many chunks an unpublished draft has
 *     ~parts/ID/log/NUMBER        a part: `s` and splices, or `d` and DRAFT/COUNT, which stands for the chunks of a published draft
 *     ~parts/ID/DRAFT/NUMBER      a chunk: a piece of splices, which may end within one
 *
 * Numbers in names have eight hexadecimal digits, and count from 0.
 */
import type { Host } from '../../replica/contract/host.js';
import { newId } from '../keys/head.js';
import { CONTENT_NAME, type KeyNames, MARK_NAME, type NameRange, namesAfter } from '../keys/key-names.js';

/** The folder of the parts, beside those of the drafts. */
export const LOG = 'log';

export interface PartSettings {
  /** A longer collection is stored in parts, until it has shrunk to half of this. */
  readonly wholeBytesMax: number;
  /** A longer tail becomes a part. */
  readonly tailBytesMax: number;
  /** What a write has beyond this is stored beforehand, as a draft. */
  readonly inlineBytesMax: number;
  readonly chunkBytes: number;
  /** A log may always be this much longer than its base. */
  readonly slackBytes: number;
  /** The pause between two searches for garbage. */
  readonly sweepMs: number;
}

/** They are no part of the format: gateways with different settings can share a prefix. */
export const PART_SETTINGS: PartSettings = {
  wholeBytesMax: 4096,
  tailBytesMax: 1024,
  inlineBytesMax: 512 * 1024,
  chunkBytes: 256 * 1024,
  slackBytes: 32 * 1024,
  sweepMs: 30_000,
};

export class PartNames {
  readonly enabled: string;
  readonly owners: NameRange;
  readonly drafts: NameRange;
  private readonly content: string;

  constructor(
    names: KeyNames,
    private readonly host: Pick<Host, 'randomBytes'>,
  ) {
    this.enabled = names.withPrefix(MARK_NAME);
    this.owners = namesAfter(names.withPrefix('parts/owners/'));
    this.drafts = namesAfter(names.withPrefix('parts/drafts/'));
    this.content = names.withPrefix(CONTENT_NAME);
  }

  /** An id for a new log or draft. */
  newId(): string {
    return newId(this.host);
  }

  ownerOf(id: string): string {
    return this.owners.key + id;
  }

  draftOf(id: string, draft: string): string {
    return `${this.drafts.key}${id}/${draft}`;
  }

  /** `folder` is `LOG` or a draft. */
  numbered(id: string, folder: string, number: number): string {
    return `${this.content}${id}/${folder}/${number.toString(16).padStart(8, '0')}`;
  }

  /** `path` is ID or ID/DRAFT. */
  contentOf(path: string): NameRange {
    return namesAfter(`${this.content}${path}/`);
  }
}
