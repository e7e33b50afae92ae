/** Sends a ticket or a calendar entry as a file that the browser saves. The shop and the API both use it. */
import type { TicketFile } from '../../sales/ticket/ticket-document.js';

export const downloadResponse = ({ name, contentType, content }: TicketFile): Response =>
  new Response(content, {
    headers: {
      'content-type': contentType,
      'content-disposition': `attachment; filename="${name}"`,
      'cache-control': 'no-store',
    },
  });
