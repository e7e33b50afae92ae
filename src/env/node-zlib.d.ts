/** Declares `zlib.crc32c`, which Node.js has since 26.14 and @types/node lacks. */
declare module 'node:zlib' {
  function crc32c(data: string | NodeJS.ArrayBufferView, value?: number): number;
}
