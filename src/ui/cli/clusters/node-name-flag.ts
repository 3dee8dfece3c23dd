/** The flags with the name and the zone of a new node. */

import { custom } from '@oclif/core/flags';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { checkNewName } from '../../../cluster/api/clusters.js';
import { reasonAgainstZone } from '../../../contracts/zones/zones.js';
import { reading } from '../flags/value-flags.js';

export const newNameFlag = custom<string>({
  parse: reading((text) => {
    checkNewName(text);
    return text;
  }),
  description: 'Name of the new node (default: the next number, such as n4).',
  helpValue: 'NAME',
})();

/** Only the cluster knows whether it has the zone. */
export const newZoneFlag = custom<string>({
  helpValue: 'NAME',
  parse: reading((text) => {
    const reason = reasonAgainstZone(text.trim());
    if (reason === null) return text;
    throw usageError('BAD_ZONES', `${quoted(text)} is not a zone: ${reason}.`, 'Example: --zone c');
  }),
});
