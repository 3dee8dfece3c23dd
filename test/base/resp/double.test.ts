import { expect, it } from 'vitest';
import { formatDouble, formatRounded } from '../../../src/base/resp/double.js';

it.each([
  [0.1, '0.10000000000000001'],
  [-2.5, '-2.5'],
  [0.0001, '0.0001'],
  [0.00001, '1.0000000000000001e-05'],
  [1e16, '10000000000000000'],
  [1e17, '1e+17'],
  [5e-324, '4.9406564584124654e-324'],
  [2 ** 50 + 0.25, '1125899906842624.2'],
  [2 ** 50 + 0.75, '1125899906842624.8'],
  [2 ** -25, '2.9802322387695312e-08'],
])('%d is formatted as by %%.17g in C: %s', (value, text) => {
  expect(formatRounded(value)).toBe(text);
});

it.each([
  ...['19.99', '-0.001', '0.000001', '1e-7', '1.2345e-4', '0.0012345', '5e-324', '1.7976931348623157e+308'],
  ...['1700000000.123456', '1.7000000001234567e+9', '4611686018427387904', '4611686018427389000', '5e+18'],
  // For these, JavaScript has other digits.
  ...['41.066750999999996', '99999999999999990000000', '1125899906842624.3'],
  // These lie on the lower bound of Grisu2.
  ...['9.7e+25', '1.1558e-7'],
])('%s is spelled as by Redis 8 and Valkey 9', (text) => {
  expect(formatDouble(Number(text))).toBe(text);
});
