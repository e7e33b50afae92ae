/** The operating systems on which nodes run. Clients are not restricted. */
import { UsageError } from '../../text/usage-error.js';

/** @throws UsageError on Windows */
export function requireNodePlatform(): void {
  if (process.platform === 'win32')
    throw new UsageError(
      'a railkv node needs WSL on Windows, because Node.js cannot sync a directory to disk there',
      'run this command in WSL',
    );
}
