import { processScheduler } from '../../../src/base/system/process-timeouts.js';
import { Admission, type AdmissionDependencies } from '../../../src/door/admission/admission.js';
import { Refusals } from '../../../src/door/admission/refusals.js';

/** By default, that of a cluster with a password and without TLS. */
export function admissionWith(given: Partial<AdmissionDependencies> = {}): Admission {
  return new Admission({
    scheduler: processScheduler,
    refusals: new Refusals(processScheduler, () => {}),
    owners: () => null,
    tls: () => null,
    deniedLine: (reason) => `no: ${reason}`,
    ...given,
  });
}
