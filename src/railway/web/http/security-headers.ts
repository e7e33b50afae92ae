/** The headers that every response of the gateway starts with. An application may replace one, as public searches do with `cache-control`. */

/** Pages may load scripts, styles and images from the gateway alone, and none of them inline, so injected markup cannot run. */
const CONTENT_SECURITY_POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "form-action 'self'",
  "base-uri 'none'",
  "frame-ancestors 'none'",
].join('; ');

export function securityHeaders(publicUrl: string): readonly (readonly [name: string, value: string])[] {
  const { protocol, hostname } = new URL(publicUrl);
  // Strict-Transport-Security covers every port of a host, so on localhost it would block a developer's other plain HTTP servers.
  const pinsHttps = protocol === 'https:' && hostname !== 'localhost';
  return [
    ['content-security-policy', CONTENT_SECURITY_POLICY],
    ['x-content-type-options', 'nosniff'],
    // With `no-referrer`, browsers send `Origin: null` in form posts, which the cross-origin check would refuse.
    ['referrer-policy', 'same-origin'],
    ['cross-origin-opener-policy', 'same-origin'],
    ['cache-control', 'no-store'],
    ...(pinsHttps ? [['strict-transport-security', 'max-age=31536000'] as const] : []),
  ];
}
