/** Loads the SDK of a built tree, so that a test can act as a program that was written against an older release. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as OwnSdk from '../../src/client/index.js';
import { projectRoot } from './project-root.js';

/** The types are this build's. An older build may lack some of the members. */
export type Sdk = typeof OwnSdk;

export async function sdkOf(dist = join(projectRoot, 'dist')): Promise<Sdk> {
  return (await import(pathToFileURL(join(dist, 'src/client/index.js')).href)) as Sdk;
}
