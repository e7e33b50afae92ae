/** Builds zip archives and workbooks for tests. */
import { crc32, deflateRawSync } from 'node:zlib';

export type ArchivedFiles = Readonly<Record<string, string | Uint8Array | undefined>>;

/**
 * Packs the files that are not undefined, keyed by their paths in the archive.
 * @param listedBytes The unpacked sizes that the archive states for some files, instead of the true ones.
 */
export function zipOf(files: ArchivedFiles, listedBytes: Readonly<Record<string, number>> = {}): Buffer {
  const named = Object.entries(files).flatMap(([name, content]) =>
    content === undefined ? [] : [{ name: Buffer.from(name), content: Buffer.from(content) }],
  );
  const bodies: Buffer[] = [];
  const directory: Buffer[] = [];
  let offset = 0;
  for (const { name, content } of named) {
    const packed = deflateRawSync(content);
    const common = Buffer.alloc(26);
    common.writeUInt16LE(20, 0); // version needed
    common.writeUInt16LE(0x800, 2); // names are UTF-8
    common.writeUInt16LE(8, 4); // deflate
    common.writeUInt32LE(crc32(content), 10);
    common.writeUInt32LE(packed.length, 14);
    common.writeUInt32LE(listedBytes[name.toString()] ?? content.length, 18);
    common.writeUInt16LE(name.length, 22);
    bodies.push(Buffer.from('PK\x03\x04', 'latin1'), common, name, packed);
    const rest = Buffer.alloc(14);
    rest.writeUInt32LE(offset, 10);
    directory.push(Buffer.from('PK\x01\x02\x14\x00', 'latin1'), common, rest, name);
    offset += 4 + common.length + name.length + packed.length;
  }
  const listed = Buffer.concat(directory);
  const end = Buffer.alloc(22);
  end.write('PK\x05\x06', 'latin1');
  end.writeUInt16LE(named.length, 8);
  end.writeUInt16LE(named.length, 10);
  end.writeUInt32LE(listed.length, 12);
  end.writeUInt32LE(offset, 16);
  return Buffer.concat([...bodies, listed, end]);
}

const MAIN = 'http://schemas.openxmlformats.org/spreadsheetml/2006/main';
const RELATIONSHIPS = 'http://schemas.openxmlformats.org/officeDocument/2006/relationships';

/** Returns the files of a workbook with one sheet. Each argument is the content of the root element of a part. */
export function workbookFiles(
  sheet: string,
  { strings = '', styles = '', workbook = '' } = {},
): ArchivedFiles {
  const parts = { worksheet: 'sheet.xml', sharedStrings: 'strings.xml', styles: '/xl/styles.xml' };
  const relationships = Object.entries(parts).map(
    ([kind, target]) => `<Relationship Id="${kind}" Type="${RELATIONSHIPS}/${kind}" Target="${target}"/>`,
  );
  return {
    '_rels/.rels': `<Relationships><Relationship Id="main" Type="${RELATIONSHIPS}/officeDocument" Target="xl/workbook.xml"/></Relationships>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${relationships.join('')}</Relationships>`,
    'xl/workbook.xml': `<workbook xmlns="${MAIN}" xmlns:r="${RELATIONSHIPS}">${workbook}<sheets><sheet name="Fares" r:id="worksheet"/></sheets></workbook>`,
    'xl/strings.xml': `<sst xmlns="${MAIN}">${strings}</sst>`,
    'xl/styles.xml': `<styleSheet xmlns="${MAIN}">${styles}</styleSheet>`,
    'xl/sheet.xml': `<worksheet xmlns="${MAIN}">${sheet}</worksheet>`,
  };
}

/** Returns the XML of a row whose cells have no addresses. */
export const rowXml = (...cells: readonly (string | number)[]): string =>
  `<row>${cells.map((cell) => (typeof cell === 'number' ? `<c><v>${cell}</v></c>` : `<c t="inlineStr"><is><t>${cell}</t></is></c>`)).join('')}</row>`;

export const mergedXml = (...ranges: readonly string[]): string =>
  `<mergeCells>${ranges.map((range) => `<mergeCell ref="${range}"/>`).join('')}</mergeCells>`;
