/**
 * Reads the passwords and keys of the services. A setting never holds a secret itself, because every node reads the cluster file
 * and every user can list a command line. It holds the secret's source instead: the path of a file, or `env:NAME`.
 */
import { readKeyFile, TextFileError } from '../../text/text-file.js';
import { UsageError } from '../../text/usage-error.js';

const FROM_ENVIRONMENT = 'env:';

export interface SecretSources {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Resolves a relative path. By default it is relative to the working directory. */
  readonly place?: (path: string) => string | undefined;
}

/**
 * Returns a secret without the white space around it.
 * @param setting The option or key that `source` is the value of.
 * @throws UsageError that names only the setting, because `source` may be the secret itself, entered by mistake.
 */
export function readSecret(source: string, setting: string, { env, place }: SecretSources): string {
  const refusal = (fault: string): UsageError =>
    new UsageError(
      `${setting} names ${fault}`,
      'give the path of a file that holds the secret, or env:NAME for an environment variable',
    );
  const isVariable = source.startsWith(FROM_ENVIRONMENT);
  let text: string;
  try {
    text = isVariable
      ? (env[source.slice(FROM_ENVIRONMENT.length)] ?? '')
      : readKeyFile(place?.(source) ?? source);
  } catch (error) {
    if (error instanceof TextFileError) throw refusal(`a file that cannot be decoded: ${error.message}`);
    const { code } = error as NodeJS.ErrnoException;
    throw refusal(code === 'ENOENT' ? 'a file that does not exist' : `a file that cannot be read (${code})`);
  }
  if (text.trim() !== '') return text.trim();
  throw refusal(isVariable ? 'an environment variable that is not set, or is empty' : 'an empty file');
}
