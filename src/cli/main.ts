#!/usr/bin/env node
/**
 * The entry point of the railkv command. When it runs as PID 1, which is usual in a container, it would ignore signals that have no
 * handler. It therefore installs handlers first, and only then loads the rest of the program, which takes a while.
 */
import module from 'node:module';
import { fileURLToPath } from 'node:url';

// npm only warns of a wrong version, and the rest of the program would fail with a message that does not name the cause.
if (process.versions.node.localeCompare('26.14', 'en', { numeric: true }) < 0) {
  console.error(
    `error: railkv needs Node.js 26.14 or later, but ${process.execPath} is ${process.version}: install the latest Node.js 26`,
  );
  process.exit(2);
}
if (process.pid === 1) {
  process.on('SIGINT', () => process.exit(130));
  process.on('SIGTERM', () => process.exit(143));
}
// Servers load the compiled modules, so that their stack traces and profiles name the source files. Other commands load the same
// code from a bundle (scripts/bundle.mjs), because starting is most of their work.
// `serve` without the size of the thread pool is no server yet, because it only checks its options and starts again.
const command = process.argv[2] ?? '';
const isServer =
  command === 'serve' ? 'UV_THREADPOOL_SIZE' in process.env : ['start', 'services', 'web'].includes(command);
// The cache of compiled code shortens that start. It is not in the shared temporary folder, where another user could plant code.
const { HOME, XDG_CACHE_HOME = HOME && `${HOME}/.cache` } = process.env;
if (!isServer && XDG_CACHE_HOME) module.enableCompileCache(`${XDG_CACHE_HOME}/railkv`);
const entry = isServer ? './this-process.js' : './bundle/this-process.js';
const { runThisProcess } = (await import(entry)) as typeof import('./this-process.js');
await runThisProcess(fileURLToPath(import.meta.url));
