/** Tests how `timetable follow` reads the headers for a realtime feed, and that its errors reveal no secret. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { writeFeed } from '../../../railway/timetable/testing/feeds.js';
import { realtimeHeaders } from './realtime-headers.js';

const URL = 'http://127.0.0.1/updates.pb';
const env = { KEY: 'hunter2', LINES: 'hunter2\nhunter3' };

it('reads the values from a file and from the environment', () => {
  const folder = writeFeed({ key: 'apikey 123\r\n' });
  expect(realtimeHeaders([`Authorization=${join(folder, 'key')}`, 'x-key=env:KEY'], URL, { env })).toEqual({
    authorization: 'apikey 123',
    'x-key': 'hunter2',
  });
  rmSync(folder, { recursive: true });
});

it.each([
  [['x-key: hunter2'], URL, 'is not in the form NAME=SOURCE'],
  [['x-key=hunter2'], URL, 'names a file that does not exist'],
  [['x-key=env:LINES'], URL, 'has several lines'],
  [['x-key=env:KEY', 'X-Key=env:KEY'], URL, 'the same header twice'],
  [['x-key=env:KEY'], 'updates.pb', 'applies only to a realtime feed at a URL'],
])('refuses %j for %s without printing the value', (given, location, message) => {
  const read = (): unknown => realtimeHeaders(given, location, { env });
  expect(read).toThrow(message);
  expect(read).not.toThrow('hunter');
});
