/** The texts by which a passenger finds a train. They are stored with each stop, and never make two plans differ. */

/** What the signs show for a train at one stop. Each text has at most 64 characters. */
export interface StopLabels {
  /** The name that passengers see, if it is not the `train` of the run's key. */
  readonly trainName?: string;
  /** The name of the line that passengers know, such as `RE1`. */
  readonly lineName?: string;
  /** The destination that the train shows. */
  readonly headsign?: string;
  /** The platform in the timetable. */
  readonly platform?: string;
}

/** The labels of cluster level 26. */
export const STOP_LABELS = ['lineName', 'headsign', 'platform'] as const;

type Given = { readonly [Label in keyof StopLabels]?: string | null | undefined };

/** Returns the labels that are not empty, so that a stop without labels is encoded as older versions encode it. */
export function labelsOf({ trainName, lineName, headsign, platform }: Given): StopLabels {
  const labels: { -readonly [Label in keyof StopLabels]: string } = {};
  if (trainName) labels.trainName = trainName;
  if (lineName) labels.lineName = lineName;
  if (headsign) labels.headsign = headsign;
  if (platform) labels.platform = platform;
  return labels;
}

/** The labels of a journey, as an offer and an order have them on the wire. */
export interface JourneyLabels {
  trainName?: string;
  lineName?: string;
  headsign?: string;
  fromPlatform?: string;
  toPlatform?: string;
}

/** Adds the labels to an offer or order in place, because a copy would slow every purchase. */
export function labelJourney<Journey extends object>(
  journey: Journey,
  from: StopLabels,
  to: StopLabels,
): Journey {
  const labelled: JourneyLabels = journey;
  if (from.trainName) labelled.trainName = from.trainName;
  if (from.lineName) labelled.lineName = from.lineName;
  if (from.headsign) labelled.headsign = from.headsign;
  if (from.platform) labelled.fromPlatform = from.platform;
  if (to.platform) labelled.toPlatform = to.platform;
  return journey;
}
