import { expect, test } from 'vitest';
import { shapeOf } from '../../../src/contracts/recording/key-shape.js';

test.each([
  ['order:17', 'order:*'],
  ['order:17:item:3', 'order:*:item:*'],
  ['{user42}.cart', '{user*}.cart'],
  ['stat:processed:2026-12-26', 'stat:processed:*'],
  ['rate:10.0.0.1', 'rate:*'],
  ['offset:-5', 'offset:*'],
  ['job-0b9e2c1a-feed-4bad-face-0123456789ab-lock', 'job-*-lock'],
  ['cache:9f86d081884c7d65', 'cache:*'],
  ['cache:deadbeef', 'cache:*'],
  ['event:01ARZ3NDEKTSV4RRFFQ69G5FAV', 'event:*'],
  ['token:V1StGXR8_Z5jdHi6B-myT', 'token:*'],
  ['session_k3j9x0q2mz', 'session_*'],
])('%s has the shape %s', (key, shape) => {
  expect(shapeOf(key).join('*')).toBe(shape);
});

test.each([
  '',
  'visits',
  'bull:mail:stalled-check',
  'userProfileCache',
  'HTTP_STATUS',
  'feed:added',
  'strengths',
])('"%s" has no ID', (key) => {
  expect(shapeOf(key)).toEqual([key]);
});
