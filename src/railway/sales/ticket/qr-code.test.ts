/** Tests that the drawn path has exactly the dark modules of the QR code. */
import { correction, generate } from 'lean-qr';
import { expect, it } from 'vitest';
import { qrCode } from './qr-code.js';

it.each(['A', 'railkv ticket 0123456789 '.repeat(10)])(
  'draws every module of the code for %s',
  async (text) => {
    const code = generate(text, { minCorrectionLevel: correction.M });
    const grid = (isDark: (x: number, y: number) => boolean): boolean[][] =>
      Array.from({ length: code.size }, (_, y) => Array.from({ length: code.size }, (_, x) => isDark(x, y)));
    const drawn = grid(() => false);
    const [, path = ''] = / d="([^"]*)"/.exec(String(await qrCode(text, 'label'))) ?? [];
    let [x, y] = [0, 0];
    for (const step of path.split(/(?=[Mmh])/)) {
      const [dx = 0, dy = 0] = step.slice(1).split(' ').map(Number);
      if (step[0] === 'h') drawn[y - 0.5]!.fill(true, x, x + dx);
      [x, y] = step[0] === 'M' ? [dx, dy] : [x + dx, y + dy];
    }
    expect(drawn).toEqual(grid((x, y) => code.get(x, y)));
  },
);
