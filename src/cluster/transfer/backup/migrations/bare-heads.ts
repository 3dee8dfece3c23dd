/**
 * A gateway before 0.9.0 takes the head of a large collection on etcd for a short string. A copy of such a _bare head_ has lost the
 * content. This file keeps bare heads out of new copies, and finds them in the backups that earlier releases have saved.
 */
import { UserError } from '../../../base/errors/user-error.js';
import { replyText } from '../../../base/resp/reply-text.js';
import { formatCount } from '../../../base/text/count.js';
import type { ArchiveDescription } from '../../../contracts/archive/description.js';
import type { ArchivedKey } from '../../../contracts/archive/record.js';
import { looksLikeHead, WHOLE_MARK } from '../../../contracts/etcd/value-marks.js';
import type { Keys } from '../../api/keys.js';
import { type KeyName, shownKeyName } from './refused-keys.js';

export const SAVE_AGAIN =
  'The content may still be in etcd.\nTo save it, upgrade the gateway and make a new backup.';

const BEFORE_PARTS = /^0\.[0-8]\./;
/** These releases take every collection for a string. */
const BEFORE_COLLECTIONS = /^0\.[01]\./;

/** Rejects if one of the records is a collection that was read as a string. */
export type CopyCheck = (records: readonly ArchivedKey[]) => Promise<void>;

/** For the records that are read through `connection`. Any other server can have a real string with the same bytes. */
export function copyCheck(name: string, connection: Pick<Keys, 'send'>): CopyCheck {
  return async (records) => {
    const marked = records.filter(
      ({ part, value }) => part === undefined && (looksLikeHead(value) || value.startsWith(WHOLE_MARK)),
    );
    if (marked.length === 0) return;
    const version = await gatewayVersion(connection);
    const misread = marked.find(({ value }) =>
      (looksLikeHead(value) ? BEFORE_PARTS : BEFORE_COLLECTIONS).test(version),
    );
    if (misread === undefined) return;
    throw new UserError(
      'UPGRADE_NEEDED',
      `The gateway of "${name}" runs conclave ${version}, which cannot read the collection ${shownKeyName(misread)}. A copy would lack its content.`,
      `Upgrade that gateway first: conclave upgrade -c ${URL.canParse(name) ? 'NAME' : name}`,
    );
  };
}

/** Empty if the server is not a gateway to etcd. */
async function gatewayVersion(connection: Pick<Keys, 'send'>): Promise<string> {
  const information = replyText(await connection.send(['INFO', 'server', 'etcd'], { isBound: true }));
  return /^# etcd$/im.test(information) ? (/^conclave_version:(.*)$/m.exec(information)?.[1] ?? '') : '';
}

export function isBareHead({ engine, hasWholeKeys }: ArchiveDescription, record: ArchivedKey): boolean {
  return engine === 'etcd' && !hasWholeKeys && record.part === undefined && looksLikeHead(record.value);
}

/** A sentence, and then each key on a line of its own. */
export function describeBareHeads(file: string, heads: readonly KeyName[], listedMax = heads.length): string {
  const list = heads
    .slice(0, listedMax)
    .map((head) => `\n  ${shownKeyName(head)}`)
    .join('');
  const rest = heads.length > listedMax ? `\nOnly the first ${listedMax} are listed.` : '';
  return `${file} lacks the content of ${formatCount(heads.length, 'large collection')}.\nIt was saved through a gateway before 0.9.0, which could not read:${list}${rest}`;
}
