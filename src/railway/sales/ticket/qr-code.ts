/** Draws a QR code: as an inline SVG for pages and files, and as a PNG image for e-mails, because mail programs do not show SVG. */
import { html } from 'hono/html';
import { type Bitmap2D, correction, generate } from 'lean-qr';
import { toPngBuffer } from 'lean-qr/extras/node_export';

/** Markup made by the `html` template tag, which escapes every string that is put into it. */
export type Markup = ReturnType<typeof html>;

/** The blank border that scanners need around a QR code, in modules (ISO/IEC 18004). */
const QUIET_ZONE = 4;

const PIXELS_PER_MODULE = 8;

const codeOf = (text: string): Bitmap2D => generate(text, { minCorrectionLevel: correction.M });

/** The background is white and not transparent, so that the code can be scanned in a dark theme. */
export const qrImage = (text: string): Uint8Array =>
  toPngBuffer(codeOf(text), {
    on: [0, 0, 0],
    off: [255, 255, 255],
    pad: QUIET_ZONE,
    scale: PIXELS_PER_MODULE,
  });

export function qrCode(text: string, label: string): Markup {
  const code = codeOf(text);
  const size = code.size + 2 * QUIET_ZONE;
  return html`<svg class="qr" role="img" aria-label="${label}" viewBox="${-QUIET_ZONE} ${-QUIET_ZONE} ${size} ${size}" shape-rendering="crispEdges"><path stroke="#000" d="${pathOf(code)}"/></svg>`;
}

/**
 * Returns a path with one horizontal line, one module thick, for each stretch of dark modules. The library's `toSvgPath` is not
 * used, because its outlines take about 20 KB for one ticket, which is four times as much.
 */
function pathOf(code: Bitmap2D): string {
  const indexes = Array.from({ length: code.size }, (_, at) => at);
  const rows = indexes.map((y) => {
    const modules = indexes.map((x) => (code.get(x, y) ? '#' : ' ')).join('');
    const lines = modules
      .trimEnd()
      .replace(/#+| +/g, (run) => (run[0] === '#' ? `h${run.length}` : `m${run.length} 0`));
    return `M0 ${y}.5${lines}`;
  });
  return rows.join('');
}
