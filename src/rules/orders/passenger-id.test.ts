/** Tests which passenger ids count as spoiled by pasting. */
import { expect, it } from 'vitest';
import { passengerIdRefusal } from './passenger-id.js';

const check = (passengerId: string) =>
  passengerIdRefusal([{ passengerId: 'fine' }, { passengerId }])?.message;

it.each(['P1', '11010519491231002X', 'Ann Lee', '张三', 'Zoë', 'ليلى', 'प्रिया'])('accepts %s', (id) => {
  expect(check(id)).toBeUndefined();
});

it.each([
  [' P1', 'begins or ends with a space'],
  ['P1 ', 'begins or ends with a space'],
  ['Ann  Lee', 'two spaces'],
  ['P1\r', '"P1<U+000D>"'],
  ['P\u00A01', '"P<U+00A0>1"'],
  ['张三\u3000', 'U+3000'],
  ['\uFEFFP1', 'U+FEFF'],
  ['P\u200B1', 'U+200B'],
  ['\u202AP1\u202C', '"<U+202A>P1<U+202C>"'],
  ['P\u00AD1', 'U+00AD'],
  ['P1\u3164', 'U+3164'],
  ['Zo\uFFFD', 'U+FFFD'],
  ['Zoe\u0308', 'NFC'],
])('refuses %j and shows the cause', (id, cause) => {
  expect(check(id)).toContain(cause);
});
