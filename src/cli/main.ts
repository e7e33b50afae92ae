#!/usr/bin/env node
/**
 * The entry point of the railkv command. When it runs as PID 1, which is usual in a container, it would ignore signals that have no
 * handler. It therefore installs handlers first, and only then loads the rest of the program, which takes a while.
 */
import { fileURLToPath } from 'node:url';

if (process.pid === 1) {
  process.on('SIGINT', () => process.exit(130));
  process.on('SIGTERM', () => process.exit(143));
}
const { runThisProcess } = await import('./this-process.js');
await runThisProcess(fileURLToPath(import.meta.url));
