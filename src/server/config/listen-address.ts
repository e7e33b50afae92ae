/** Derives the addresses that a node binds from those that it advertises. */

/** `listen` replaces the host of the two advertised addresses. `http` is never advertised, so it is bound as it is written. */
export function listenAddress(
  node: Readonly<Record<'peer' | 'client' | 'http', string>> & { readonly listen?: string | undefined },
  use: 'peer' | 'client' | 'http',
): string {
  const { listen } = node;
  if (listen === undefined || use === 'http') return node[use];
  return node[use].replace(/^.*(?=:)/, listen.includes(':') ? `[${listen}]` : listen);
}
