/** Looks up a host name in the hosts file, which DNS queries bypass. Containers and internal networks often define names there. */
import type { LookupAddress } from 'node:dns';
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';

export const HOSTS_FILE = '/etc/hosts';

/** Returns the addresses that the file lists for a name in lower case. A file that cannot be read lists none. */
export async function addressesInHostsFile(path: string, host: string): Promise<readonly LookupAddress[]> {
  const text = await readFile(path, 'utf8').catch(() => '');
  return text.split('\n').flatMap((line) => {
    const [address = '', ...names] = line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/);
    const family = isIP(address);
    return family !== 0 && names.includes(host) ? [{ address, family }] : [];
  });
}
