/** Finds out whether this machine can run the test hosts. */
import { spawnSync } from 'node:child_process';

/** Debian installs nft and useradd in /usr/sbin, which is not on every user's PATH. */
export const PATH = `${process.env['PATH']}:/usr/sbin:/sbin`;

/** The command prefix that runs a program in its own network, mount and process namespaces. They end with it, or with its caller. */
export const ISOLATED = ['--pdeathsig', 'KILL', 'unshare', '--net', '--pid', '--mount-proc', '--kill-child'];

const isRoot = process.getuid?.() === 0;

/** Returns the reason why the test hosts cannot run here, or undefined if they can. */
export function missingRequirement(): string | undefined {
  if (!isRoot) return 'the test hosts are network namespaces, which only root can create: run it with sudo';
  const probe =
    'ip link add name switch type bridge && ip link add name one type veth peer name two && nft add table ip lab';
  const { status, stderr, error } = spawnSync('setpriv', [...ISOLATED, 'sh', '-c', probe], {
    env: { PATH },
    encoding: 'utf8',
  });
  if (status === 0) return undefined;
  return `the test hosts cannot be created (${error?.message ?? stderr.trim()}): they need Linux with namespaces, and the packages iproute2, nftables and util-linux`;
}
