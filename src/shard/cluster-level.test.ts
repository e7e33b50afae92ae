import { expect, it } from 'vitest';
import { FLOOR_LEVEL, VERSIONS } from '../proto/versions.js';
import { refusedAt } from './cluster-level.js';

it('refuses a new command of group 0 only while the level admits the previous release', () => {
  const reasonAt = (level: number, command: object): string | undefined =>
    refusedAt(level, command, [['a new command', ({ changeRoom }) => changeRoom != null]])?.reason;
  expect(reasonAt(FLOOR_LEVEL, { changeRoom: {} })).toBe('VERSION_TOO_OLD');
  expect(reasonAt(FLOOR_LEVEL, { setSettings: {} })).toBeUndefined();
  expect(reasonAt(VERSIONS.level, { changeRoom: {} })).toBeUndefined();
});
