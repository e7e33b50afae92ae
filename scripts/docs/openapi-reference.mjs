// Renders the OpenAPI document of the HTTP API. It builds the project first, because the document comes from the compiled schemas.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

export async function openApiReference(root) {
  execFileSync(process.execPath, [join(root, 'scripts/build.mjs')], { stdio: 'inherit' });
  const { openApiDocument } = await import(pathToFileURL(join(root, 'dist/src/web/api/openapi.js')).href);
  return `${JSON.stringify(openApiDocument(), null, 2)}\n`;
}
