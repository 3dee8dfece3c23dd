import { describe, expect, test } from 'vitest';
import { FinalValues } from '../../../src/verify/check/final-values.js';

describe('an acknowledged write', () => {
  test('is kept if the key holds the last acknowledged value, or one of unknown outcome', () => {
    const expected = new FinalValues();
    expected.wrote('a', { value: '1', from: 1, until: 1 });
    expected.wrote('a', { value: '2', from: 2, until: 2 });
    expected.wrote('b', { value: '3', from: 3, until: 3 });
    expected.wrote('b', { value: '4', from: 4, until: Infinity });
    expected.wrote('c', { value: '5', from: 5, until: Infinity });
    expect(expected.keys).toEqual(['a', 'b', 'c']);
    expect(expected.judge('a', '2')).toBeNull();
    expect(expected.judge('b', '3')).toBeNull();
    expect(expected.judge('b', '4')).toBeNull();
    expect(expected.judge('c', null)).toBeNull();
    expect(expected.judge('c', '5')).toBeNull();
  });

  test('is lost if the key holds an older value, a rejected one, or none', () => {
    const expected = new FinalValues();
    expected.wrote('a', { value: '1', from: 6, until: 6 });
    expected.wrote('a', { value: '2', from: 7, until: 7 });
    expected.wrote('c', { value: '5', from: 8, until: Infinity });
    expect(expected.judge('a', '1')).toEqual({ key: 'a', acknowledged: '2', found: '1' });
    expect(expected.judge('a', 'refused')).toEqual({ key: 'a', acknowledged: '2', found: 'refused' });
    expect(expected.judge('a', null)).toEqual({ key: 'a', acknowledged: '2', found: null });
    expect(expected.judge('c', '6')).toEqual({ key: 'c', acknowledged: null, found: '6' });
  });

  test('replaces one that ended before it began, also if that is reported later', () => {
    const expected = new FinalValues();
    expected.wrote('a', { value: 'new', from: 10, until: 20 });
    expected.wrote('a', { value: 'old', from: 0, until: 9 });
    expected.wrote('a', { value: 'concurrent', from: 0, until: 10 });
    expect(expected.judge('a', 'old')).toEqual({ key: 'a', acknowledged: 'new', found: 'old' });
    expect(expected.judge('a', 'concurrent')).toBeNull();
  });
});
