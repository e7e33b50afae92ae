// Ends `npm start` on Windows with the node's own message, because cmd.exe would only report that it has no command `exec`.
import { requireNodePlatform } from '../dist/src/ops/local-cluster/platform.js';

try {
  requireNodePlatform();
} catch (error) {
  process.stderr.write(`error: ${error.message}\n`);
  process.exitCode = 2;
}
