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
  ['etag:cyieYAPFUSTGEc+/q3Zx0w==', 'etag:*'],
  ['etag:q3/ZxmwAbCd=', 'etag:*'],
  ['etag:/yieYAPFUSTGEc+/q3Zx0wab:body', 'etag:*:body'],
  ['files/cyieYAPFUSTGEc//q3Zx0wab', 'files/*'],
  ['page:/api/v1/users/17/settings', 'page:/api/v*/users/*/settings'],
  ['user:\xeb7\xb2:\xc8\nGp\x93,e:cart', 'user:*:cart'],
  ['id:\x00\x00\x00\x01', 'id:*'],
  ['\xac\xed\x00\x05t\x00\x08user:123', '*user*:*'],
  ['session_k3j9x0q2mz', 'session_*'],
])('%s has the shape %s', (key, shape) => {
  expect(shapeOf(key).join('*')).toBe(shape);
});

test.each([
  '',
  'visits',
  'gr\xc3\xb6\xc3\x9fe',
  'App/Models/UserProfile',
  'bull:mail:stalled-check',
  'userProfileCache',
  'HTTP_STATUS',
  'feed:added',
  'strengths',
])('"%s" has no ID', (key) => {
  expect(shapeOf(key)).toEqual([key]);
});
