/** The flags of `conclave sim replay` that select the part of a run to show, and its speed. */
import { custom } from '@oclif/core/flags';
import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { parseMoment } from '../../../base/text/duration.js';
import { fractionOf } from '../../../base/text/numbers.js';
import { reading } from '../flags/value-flags.js';

const SPEED_MAX = 1000;

export const momentFlag = custom<number>({ parse: reading(parseMoment) });
export const speedFlag = custom<number>({ parse: reading(parseSpeed) });

function parseSpeed(text: string): number {
  const speed = fractionOf(text.replace(/x$/i, ''));
  if (speed > 0 && speed <= SPEED_MAX) return speed;
  throw usageError(
    'BAD_NUMBER',
    `${quoted(text)} is not a number above 0 and at most ${SPEED_MAX}.`,
    '1 is real time, 0.1 is ten times slower.',
  );
}
