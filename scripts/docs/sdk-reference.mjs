// Renders everything that `railkv/client` exports as one Markdown page, with TypeDoc.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Application } from 'typedoc';

const INTRODUCTION = `# SDK reference

This page lists everything that \`railkv/client\` exports. Start with [\`connect\`](#connect), which returns a
[\`RailkvClient\`](#railkvclient). [The SDK guide](../client.md) has examples, and [errors.md](../errors.md) explains each error reason.

`;

/** Completes the list of reasons of each call that has one. */
const withCommonReasons = (page) =>
  page.replaceAll(
    /^###### Throws\n\nRailkvError(?:.+\n)+/gm,
    '$&\nThe [common reasons](#sdk-railkvclient) apply too.\n',
  );

export async function sdkReference(root) {
  const out = mkdtempSync(join(tmpdir(), 'railkv-docs-'));
  try {
    const app = await Application.bootstrapWithPlugins({
      plugin: ['typedoc-plugin-markdown'],
      entryPoints: [join(root, 'src/client/index.ts')],
      tsconfig: join(root, 'scripts/docs/tsconfig.json'),
      out,
      logLevel: 'Warn',
      skipErrorChecking: true, // The build checks the types.
      disableSources: true, // Otherwise every moved line would change the page.
      excludeExternals: true,
      validation: { notExported: false },
      readme: 'none',
      groupOrder: ['Functions', 'Classes', 'Interfaces', 'Type Aliases', '*'],
      router: 'module',
      hidePageHeader: true,
      hidePageTitle: true,
      // Many types and members share a name, and GitHub numbers repeated headings differently from TypeDoc.
      useHTMLAnchors: true,
      anchorPrefix: 'sdk-',
      parametersFormat: 'table',
      propertiesFormat: 'table',
      typeDeclarationFormat: 'table',
      tableColumnSettings: { hideInherited: true, hideModifiers: true, hideOverrides: true },
    });
    const project = await app.convert();
    if (project !== undefined) await app.generateOutputs(project);
    if (project === undefined || app.logger.hasErrors())
      throw new Error('TypeDoc failed: see its errors above');
    return INTRODUCTION + withCommonReasons(readFileSync(join(out, 'README.md'), 'utf8'));
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}
