// Renders the OpenAPI document of the HTTP API. The project must be built first.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

export async function openApiReference(root) {
  const { openApiDocument } = await import(
    pathToFileURL(join(root, 'dist/src/railway/web/api/openapi.js')).href
  );
  return `${JSON.stringify(openApiDocument(), null, 2)}\n`;
}
