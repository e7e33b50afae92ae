/** Finds out whether this machine can run the containers. */
import { spawnSync } from 'node:child_process';

export const BASE_IMAGE = 'docker.io/library/node:26-slim';

const succeeds = (program: string, ...args: string[]): boolean => spawnSync(program, args).status === 0;

/** Returns what is missing, as the end of a sentence that begins with "it needs", or undefined if nothing is. */
export function missingForContainers(baseImage: string): string | undefined {
  if (!succeeds('podman', 'version')) return 'a container engine: install podman';
  if (!succeeds('podman', 'image', 'exists', baseImage))
    return `the base image: run podman pull ${baseImage}, or name another with --base-image`;
  const absent = ['docker-compose', 'podman-compose'].filter(
    (name) => !succeeds('sh', '-c', `command -v ${name}`),
  );
  return absent.length === 0 ? undefined : `${absent.join(' and ')} on the PATH`;
}
