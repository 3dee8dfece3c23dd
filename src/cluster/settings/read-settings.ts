/** Parses and checks the settings of a cluster, whoever has set them. All functions throw usage errors. */
import { resolve } from 'node:path';
import { parseChoice } from '../../base/errors/did-you-mean.js';
import { usageError } from '../../base/errors/user-error.js';
import { quoted } from '../../base/errors/wrong-value.js';
import { parsePath } from '../../base/input/user-file.js';
import { parseBindAddress } from '../../base/system/bind-address.js';
import { durationOf, parseWhole } from '../../base/text/duration.js';
import { parseSize } from '../../base/text/numbers.js';
import { shellWord } from '../../base/text/shell-word.js';
import {
  type ClusterSettings,
  type Setting,
  settingsFor,
} from '../../contracts/settings/cluster-settings.js';
import { parseZoneDelay } from '../../contracts/zones/zone-delay.js';
import { parseZones } from '../../contracts/zones/zones.js';
import { asFlag, checkEndpointChoice, type Spelling } from '../api/endpoint.js';
import { shardingOf } from '../api/sharding.js';

/** Parses one value, or one item of a list. A switch has no text. */
export function parseSettingValue(
  { field, noun = 'valid value', value }: Setting,
  text: string,
): number | string {
  switch (value.type) {
    case 'count':
    case 'port':
      return parseWhole(text, value.minimum, value.maximum);
    case 'milliseconds':
      return parseWhole(text, value.minimum, value.maximum, (duration) => durationOf(duration, 1));
    case 'size': {
      const bytes = parseSize(text);
      if (bytes >= value.minimum && bytes <= value.maximum) return bytes;
      const range = `at least ${value.minimum / 2 ** 10}kb and at most ${value.maximum / 2 ** 30}gb`;
      throw usageError(
        'BAD_SIZE',
        `A ${noun} must be ${range}, not ${bytes} bytes.`,
        'Examples: 512mb, 2gb.',
      );
    }
    case 'choice':
      return parseChoice(text, value.choices);
    case 'text':
      if (new RegExp(value.pattern).test(text)) return text;
      throw usageError('USAGE', `${quoted(text)} is not a ${noun}.`, `Example: ${value.example}`);
    case 'address':
      return parseBindAddress(text);
    case 'zones':
      return parseZones(text);
    case 'delays':
      return parseZoneDelay(text);
    case 'files':
      if (text.trim() !== '' && text !== '-') return resolve(parsePath(text));
      throw usageError(
        'BAD_PATH',
        `"${text}" is not a file name.`,
        'To load standard input: conclave import -',
      );
    default:
      // The nodes read a stored path, and run in another folder.
      return field === undefined ? parsePath(text) : resolve(parsePath(text));
  }
}

/** Checks the settings against each other. */
export function checkSettings(settings: ClusterSettings, written: Spelling = asFlag): void {
  checkEndpointChoice(settings, shardingOf(settings, settings, written) !== undefined, written);
}

/** The flags that give these settings, quoted for a shell. Switches that are off and cannot be negated are left out. */
export function settingWords(settings: ClusterSettings): readonly string[] {
  return settingsFor().flatMap(([name, { value: type }]) =>
    [settings[name] ?? []].flat().flatMap((value) => {
      if (value === false && !('isNegatable' in type)) return [];
      return asFlag(name, typeof value === 'string' ? shellWord(value) : value);
    }),
  );
}
