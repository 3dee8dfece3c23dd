/**
 * A fault as it is kept in a node's folder, one file for each, named after its id. So faults survive a restart, apply to
 * a node that is down as well, and can be added and removed by several programs at once. The node reads the files when it
 * starts, and at a signal (see `FAULTS_FOLDER` in `contracts/configuration/configuration.ts`).
 */

import { FORMATS } from '../versions/formats.js';
import { refuseNewer, versionOfJson } from '../versions/newer-format.js';
import type { CertificateFault } from './certificate-rule.js';
import type { FaultNames } from './fault-ids.js';
import type { NodeFault } from './node-fault.js';

/** The parts of one fault have the same id and alias at every node. */
export interface SavedFault extends FaultNames {
  /** The fault as typed after `conclave fault`, such as `partition n1,n2`. */
  readonly text: string;
  /** A new fault ends earlier ones with the same slot. */
  readonly slot: string;
  /** Milliseconds since the epoch. */
  readonly sinceMs: number;
  /** When it ends by itself, in milliseconds since the epoch; null: never. */
  readonly untilMs: number | null;
  readonly parts: readonly NodeFault[];
}

/** A fault that a client of a node begins. */
export type NewFault = Pick<SavedFault, 'parts' | 'slot' | 'text'>;

/** One part of a fault, with the identity of that fault. */
export type FaultInForce = NodeFault & Pick<SavedFault, 'id' | 'sinceMs'>;

/** Letters, digits, dots, dashes and underscores: also a file name. */
const ID = /^[a-z0-9][a-z0-9._-]*$/i;
const SUFFIX = '.json';

export function certificateFaultIn(faults: readonly SavedFault[]): CertificateFault | undefined {
  return faults.flatMap(({ parts }) => parts).findLast((part) => part.of === 'certificate')?.rule;
}

function isFaultId(text: string): boolean {
  return ID.test(text);
}

export function faultFileName(id: string): string {
  return `${id}${SUFFIX}`;
}

/** Null if it is another kind of file, such as one that is being written. */
export function faultIdOf(fileName: string): string | null {
  const id = fileName.endsWith(SUFFIX) ? fileName.slice(0, -SUFFIX.length) : '';
  return isFaultId(id) ? id : null;
}

export function encodeFault(fault: SavedFault): string {
  return `${JSON.stringify({ version: FORMATS.fault.version, ...fault })}\n`;
}

/**
 * Null if the text is not a whole fault. Only conclave writes these files, so their details are not checked. Throws
 * NewerFormatError.
 */
export function decodeFault(text: string, file: string): SavedFault | null {
  try {
    const { version, ...fault } = Object(JSON.parse(text));
    refuseNewer('fault', file, versionOfJson({ version }));
    return typeof fault.id === 'string' && Array.isArray(fault.parts) ? fault : null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}
