import { describe, expect, it } from 'vitest';
import { escapeControls, escapeControlsInLines, escapeForTerminal } from '../../text/escape.js';
import { shellWord } from '../../text/shell-word.js';
import { renderJson } from './json.js';

const ESC = '\u001b';

describe('untrusted text', () => {
  it('has its control characters shown, and everything else as it is', () => {
    expect(escapeControls(`a${ESC}[31mb\u0007\n\t\u009bc\u202e\u007f`)).toBe(
      'a\\u001b[31mb\\u0007\\n\\t\\u009bc\\u202e\\u007f',
    );
    expect(escapeControls('北京南 → Köln, عمان \u{1F684}')).toBe('北京南 → Köln, عمان \u{1F684}');
    expect(escapeControlsInLines(`a\n\tb\r${ESC}`)).toBe('a\n\tb\\r\\u001b');
  });

  it('is escaped in the output of a command, whose own colours are kept', () => {
    expect(escapeForTerminal(`${ESC}[32mdone${ESC}[39m ${ESC}]0;title\u0007\n`)).toBe(
      `${ESC}[32mdone${ESC}[39m \\u001b]0;title\\u0007\n`,
    );
  });

  it('cannot hide text with other colour codes', () => {
    expect(escapeForTerminal(`by ${ESC}[8mnobody${ESC}[30;40m`)).toBe('by \\u001b[8mnobody\\u001b[30;40m');
  });

  it('is escaped in JSON, and the same text to a program', () => {
    const text = `a\u009b31m\u202e\u007f${ESC}\n北京南`;
    const document = renderJson({ text });
    expect(document.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\u202e]/u);
    expect(JSON.parse(document)).toEqual({ text });
  });

  it('is one word for a shell in a suggested command', () => {
    expect(['u/1', 'a b', "it's", '', '-x', '~', '北京南', 'a\nb\u001b', "\n'\\"].map(shellWord)).toEqual([
      'u/1',
      "'a b'",
      "'it'\\''s'",
      "''",
      '-x',
      "'~'",
      '北京南',
      "$'a\\nb\\u001b'",
      "$'\\n\\'\\\\'",
    ]);
  });
});
