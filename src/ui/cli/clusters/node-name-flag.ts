/** The flag with the name of a new node. */
import { custom } from '@oclif/core/flags';
import { checkNewName } from '../../../cluster/api/clusters.js';
import { reading } from '../flags/value-flags.js';

export const newNameFlag = custom<string>({
  parse: reading((text) => {
    checkNewName(text);
    return text;
  }),
  description: 'Name of the new node (default: the next number, such as n4).',
  helpValue: 'NAME',
})();
