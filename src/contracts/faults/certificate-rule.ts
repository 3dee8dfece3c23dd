/** What is wrong on purpose with the certificate that new connections of applications get. */

export const CERTIFICATE_FAULTS = ['expired', 'wrong-name', 'unknown-authority'] as const;
export type CertificateFault = (typeof CERTIFICATE_FAULTS)[number];
