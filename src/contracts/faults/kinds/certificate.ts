/** A certificate that applications should reject. */

import { parseChoice } from '../../../base/errors/did-you-mean.js';
import { UserError } from '../../../base/errors/user-error.js';
import { CERTIFICATE_FAULTS } from '../certificate-rule.js';
import type { FaultKind, Rules } from '../fault-kind.js';

export const certificate: FaultKind<Rules> = {
  name: 'certificate',
  summary: 'Present a certificate that applications should reject.',
  details:
    "It strikes new connections, at every node and at the endpoint. Open connections and conclave's own commands keep working. The cluster needs --tls.",
  examples: ['certificate expired', 'certificate unknown-authority --for 10s'],
  arguments: [
    { name: 'flaw', description: 'What is wrong with it.', isRequired: true, choices: CERTIFICATE_FAULTS },
  ],
  async plan({ arguments: [flaw = ''] }, { members, tls }) {
    const rule = parseChoice(flaw, CERTIFICATE_FAULTS);
    if (tls === null)
      throw new UserError(
        'NOT_SUPPORTED',
        'The cluster has no TLS, so it presents no certificate.',
        'Stop it, and start it with --tls.',
      );
    if (tls !== undefined && tls.caFile === undefined && rule !== 'unknown-authority')
      throw new UserError(
        'NOT_SUPPORTED',
        `The cluster presents your own certificate, and conclave cannot sign for its authority. So clients would see an unknown authority, and not "${rule}".`,
        'Choose unknown-authority, or use a cluster with --tls and without --tls-cert-file.',
      );
    return {
      parts: new Map(members.map((node) => [node, [{ of: 'certificate', rule }]])),
      slot: 'certificate',
    };
  },
};
