/**
 * Explains why a protobuf message could not be decoded. String fields must be valid UTF-8, because lenient decoding would make
 * two different strings equal.
 */

/** @param otherwise The clause to report if the cause is not invalid UTF-8. */
export function whyUndecodable(error: unknown, otherwise: string): string {
  const isText = error instanceof TypeError && 'code' in error && error.code === NO_UTF8;
  return isText
    ? 'a text field holds bytes that are not UTF-8'
    : `${otherwise}: use the protos of this version`;
}

/** The error code of TextDecoder, with which protobufjs decodes strings. */
const NO_UTF8 = 'ERR_ENCODING_INVALID_ENCODED_DATA';
