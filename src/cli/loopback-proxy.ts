/**
 * Keeps HTTP requests for this machine away from a proxy, as the SDK does for gRPC. With NODE_USE_ENV_PROXY or --use-env-proxy, Node.js
 * would send the requests for the sandbox bank, for metrics and for health checks to a proxy, which cannot reach them.
 */
const LOOPBACK_HOSTS = ['localhost', '127.0.0.1', '[::1]'];

export function exemptLoopbackFromProxy({ env, execArgv }: Pick<NodeJS.Process, 'env' | 'execArgv'>): void {
  const flags = [...execArgv, env['NODE_OPTIONS']].join(' ');
  if (!env['NODE_USE_ENV_PROXY'] && !flags.includes('--use-env-proxy')) return;
  const listed = (env['no_proxy'] || env['NO_PROXY'] || '').match(/[^\s,]+/g) ?? [];
  // The wildcard works only if it stands alone.
  if (listed.join() !== '*') env['no_proxy'] = [...new Set([...listed, ...LOOPBACK_HOSTS])].join();
}
