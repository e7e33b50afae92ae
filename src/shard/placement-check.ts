/**
 * Validates the commands of group 0. The functions are pure, so the leader runs them before it proposes a command, and the state
 * machine runs them again when it applies the command. Every size has a limit, so that group 0's state stays small enough to send
 * as a whole.
 */

import type { Reason } from '../proto/errors.js';
import type { pb } from '../proto/index.js';
import { COMPONENT_BYTES_MAX } from '../proto/keys.js';
import {
  LINES_PER_GROUP_MAX,
  NAME_BYTES_MAX,
  STATIONS_PER_LINE_MAX,
} from '../rules/cluster/placement-limits.js';
import { trustedAgenciesProblem } from '../rules/orders/sellers.js';
import { ALTERNATIVE_NAMES_MAX } from '../rules/stations/station-names.js';
import { TRANSFER_BYTES_MAX, TRANSFER_S_MAX, transferBytes } from '../rules/stations/station-transfers.js';
import { isOnEarth, stationFromWire } from '../rules/stations/stations.js';
import { LANGUAGE_TAG, TRANSLATIONS_MAX, type Translation } from '../rules/stations/translations.js';

export interface PlacementRefusal {
  readonly kind: 'refused';
  readonly reason: Reason;
  readonly message: string;
}

export {
  GROUPS_MAX,
  STATIONS_PER_LINE_MAX,
  STATIONS_PER_QUERY_MAX,
} from '../rules/cluster/placement-limits.js';

const LINES_PER_REQUEST_MAX = 256;
export const NODES_MAX = 256;
export const REPLICAS_MAX = 7;

const LABELS_MAX = 16;
export const ADDRESS_BYTES_MAX = 512;

export function refuse(reason: Reason, message: string): PlacementRefusal {
  return { kind: 'refused', reason, message };
}

const invalid = (message: string): PlacementRefusal => refuse('INVALID_REQUEST', message);

export function checkBootstrap(asked: pb.BootstrapCluster): PlacementRefusal | undefined {
  const { nodes, defaultReplicas: replicas, defaultAckQuorum: ackQuorum } = asked;
  if (!isIdentifier(asked.clusterId)) return invalid('the cluster id is empty or not printable');
  const untrusted = trustedAgenciesProblem(asked.trustedAgencies?.names ?? []);
  if (untrusted !== undefined) return invalid(untrusted);
  if (nodes.length < 1 || nodes.length > NODES_MAX)
    return invalid(`a cluster starts with 1 to ${NODES_MAX} nodes, not ${nodes.length}`);
  for (const node of nodes) {
    const wrong = checkNode(node);
    if (wrong !== undefined) return wrong;
  }
  if (new Set(nodes.map((node) => node.nodeId)).size !== nodes.length)
    return invalid('two nodes have the same id');
  if (!nodes.some((node) => node.placement === true))
    return invalid('no node is configured to run the placement driver');
  if (replicas < 1 || replicas > Math.min(REPLICAS_MAX, nodes.length))
    return invalid(
      `${replicas} replicas cannot be placed on ${nodes.length} nodes (at most ${REPLICAS_MAX})`,
    );
  if (ackQuorum < 1 || ackQuorum > replicas)
    return invalid(`an ack quorum of ${ackQuorum} is not within 1 to ${replicas} replicas`);
  return undefined;
}

function checkNode(node: pb.NodeDescriptor): PlacementRefusal | undefined {
  if (!isIdentifier(node.nodeId)) return invalid('a node id is empty or not printable');
  const addresses = [node.peerAddress, node.clientAddress];
  if (!addresses.every((text) => isText(text, ADDRESS_BYTES_MAX)))
    return invalid(`node ${node.nodeId} has an address that is too long or not text`);
  return checkLabels(node.nodeId, Object.entries(node.labels));
}

export function checkLabels(
  node: string,
  labels: readonly (readonly [string, string])[],
): PlacementRefusal | undefined {
  if (labels.length > LABELS_MAX)
    return invalid(`node ${node} would have ${labels.length} labels, at most ${LABELS_MAX}`);
  if (
    !labels.every(
      ([key, value]) => key !== '' && isText(key, ADDRESS_BYTES_MAX) && isText(value, ADDRESS_BYTES_MAX),
    )
  )
    return invalid(`node ${node} has a label that is empty, too long or not text`);
  return undefined;
}

/** Validates the descriptor of a node that asks to join. */
export function checkJoin(node: pb.NodeDescriptor): PlacementRefusal | undefined {
  const wrong = checkNode(node);
  if (wrong !== undefined) return wrong;
  const { peerAddress: peer, clientAddress: client } = node;
  if (peer === '' || client === '' || peer === client)
    return invalid(`node ${node.nodeId} needs two addresses, one for its peers and one for clients`);
  if (!isIdentifier(node.joinId) || !isText(node.version, NAME_BYTES_MAX))
    return invalid(
      `node ${node.nodeId} sent an invalid join id or version: it must choose a join id and keep it until it has joined`,
    );
  return undefined;
}

export function checkRegisterLines(asked: pb.RegisterLinesRequest): PlacementRefusal | undefined {
  const lines = asked.lines;
  if (lines.length > LINES_PER_REQUEST_MAX)
    return invalid(`${lines.length} lines in one request, at most ${LINES_PER_REQUEST_MAX}: send several`);
  if (asked.linesPerGroup > LINES_PER_GROUP_MAX)
    return invalid(`lines_per_group is ${asked.linesPerGroup}: use 1 to ${LINES_PER_GROUP_MAX}`);
  for (const [at, line] of lines.entries()) {
    if (!isIdentifier(line.line))
      return invalid(
        `line ${at + 1} of the request has an invalid id: use 1 to ${COMPONENT_BYTES_MAX} bytes of printable text`,
      );
    if (!isText(line.name, NAME_BYTES_MAX))
      return invalid(`the name of line ${line.line} is too long or not printable`);
    const stations = line.stations;
    if (stations.length > STATIONS_PER_LINE_MAX)
      return invalid(`line ${line.line} has ${stations.length} stations, at most ${STATIONS_PER_LINE_MAX}`);
    for (const station of stations) {
      if (!isIdentifier(station.code) || !isText(station.name, NAME_BYTES_MAX))
        return invalid(`line ${line.line} has a station whose code or name is invalid: "${station.code}"`);
      const {
        also = [],
        city,
        cityNames = [],
        spellings = [],
        coordinates,
        transfers,
        language,
        servedUntil,
        translations = [],
      } = stationFromWire(station);
      if (servedUntil !== undefined && !/^\d{4}-\d\d-\d\d$/.test(servedUntil))
        return invalid(
          `station ${station.code} of line ${line.line} has an invalid served_until: use YYYY-MM-DD`,
        );
      if ((city !== undefined && !isIdentifier(city)) || (coordinates && !isOnEarth(coordinates)))
        return invalid(
          `station ${station.code} of line ${line.line} has an invalid city id or invalid coordinates`,
        );
      if (
        transfers &&
        (transferBytes(transfers) > TRANSFER_BYTES_MAX ||
          transfers.some(({ to, neededS = 0 }) => !isIdentifier(to) || neededS > TRANSFER_S_MAX))
      )
        return invalid(
          `station ${station.code} of line ${line.line} has over ${TRANSFER_BYTES_MAX} bytes of transfers, or one with an invalid station or a time of over a day`,
        );
      if (![also, cityNames, spellings].every(isNameList))
        return invalid(
          `station ${station.code} of line ${line.line} has more than ${ALTERNATIVE_NAMES_MAX} aliases, or one that is empty, too long or not printable`,
        );
      if (language !== undefined && !LANGUAGE_TAG.test(language))
        return invalid(
          `station ${station.code} of line ${line.line} has an invalid language: use a tag such as en`,
        );
      if (translations.length > TRANSLATIONS_MAX || !translations.every(isTranslation))
        return invalid(
          `station ${station.code} of line ${line.line} has more than ${TRANSLATIONS_MAX} translations, or one with an invalid language or a text that is empty, too long or not printable`,
        );
    }
  }
  return undefined;
}

const isTranslation = ({ language, text, of = '' }: Translation): boolean =>
  LANGUAGE_TAG.test(language) && text !== '' && isText(text, NAME_BYTES_MAX) && isText(of, NAME_BYTES_MAX);

/**
 * Whether the text can be a key component: short, printable, not empty, and without leading or trailing whitespace. It must also
 * survive a round trip through UTF-8, because two strings with lone surrogates could otherwise map to the same key.
 */
function isIdentifier(text: string): boolean {
  return text !== '' && text.trim() === text && isText(text, COMPONENT_BYTES_MAX);
}

export function isText(text: string, bytesMax: number): boolean {
  const bytes = Buffer.from(text, 'utf8');
  return bytes.length <= bytesMax && bytes.toString('utf8') === text && !/\p{Cc}/u.test(text);
}

const isNameList = (names: readonly string[]): boolean =>
  names.length <= ALTERNATIVE_NAMES_MAX && names.every((text) => text !== '' && isText(text, NAME_BYTES_MAX));
