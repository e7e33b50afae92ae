import { describe, expect, it } from 'vitest';
import { garbledWord } from './arguments.js';

describe('command-line arguments', () => {
  const bytes =
    (...parts: (string | number[])[]) =>
    () =>
      Buffer.concat(parts.map((part) => Buffer.from(part)));

  it('are rejected only if they were not valid UTF-8', () => {
    const key = Buffer.from([0xb1, 0xb1]).toString();
    expect(garbledWord(['kv', 'get', key], bytes('kv\0get\0', [0xb1, 0xb1]))).toBe(key);
    expect(garbledWord(['kv', 'get', '\ufffd'], bytes('kv\0get\0\ufffd'))).toBeUndefined();
    expect(garbledWord(['北京南'], bytes([0xff]))).toBeUndefined();
    expect(garbledWord(['\ufffd'], () => undefined)).toBe('\ufffd');
  });
});
