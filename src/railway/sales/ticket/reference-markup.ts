/** Shows an order's reference in HTML. */
import { html } from 'hono/html';
import { printedReference } from '../../../rules/orders/order-reference.js';
import { needsIsolation } from '../../../text/isolate.js';
import type { Markup } from './qr-code.js';

/** A right-to-left id of a line or a train is isolated with `<bdi>`, because the text that a reader copies must remain a valid reference. */
export const referenceMarkup = (reference: string): Markup =>
  html`${printedReference(reference)
    .split(/(\/)/)
    .map((part) => (needsIsolation(part) ? html`<bdi>${part}</bdi>` : part))}`;
