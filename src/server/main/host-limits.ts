/** Maps the `limits` section of cluster.yaml to the names that the host uses. */
import { AUTO, type Limits } from '../config/limits.js';
import { HOST_LIMITS, type HostLimits } from '../host/node-config.js';

/** @param cacheBytesMax The value of `limits.cache` in bytes, resolved for this machine. */
export function hostLimits(limits: Limits, cacheBytesMax: number): HostLimits {
  return {
    tickMs: limits.tick,
    electionTicks: limits.electionTicks,
    heartbeatTicks: limits.heartbeatTicks,
    peerHeartbeatMs: limits.peerHeartbeat,
    quiesceAfterTicks: limits.quiesceTicks,
    quiesceDeadTicks: limits.quiesceDeadTicks,
    queuedCommandsMax: limits.queuedCommands,
    queuedBytesMax: limits.queuedBytes,
    entryCommandsMax: limits.entryCommands,
    entryBytesMax: limits.entryBytes,
    entryRowsMax: HOST_LIMITS.entryRowsMax,
    roundMsMax: limits.round,
    longEntryBytes: limits.longEntry,
    frameBytesMax: limits.frameBytes,
    clockOffsetMsMax: limits.clockOffset,
    checkpointLogBytes: limits.checkpointLog,
    checkpointAgeMs: limits.checkpointAge,
    checkpointsAtOnce: limits.concurrentCheckpoints,
    digestLogBytes: limits.digestLog,
    digestAgeMs: limits.digestAge,
    backupLogBytes: limits.backupLog,
    groupBytesMax: limits.groupSize,
    logKeepEntries: limits.logKeep,
    cacheBytesMax,
    cacheBytesMin: limits.cache === AUTO ? HOST_LIMITS.cacheBytesMin : cacheBytesMax,
    answerBytesMax: limits.responseCache,
    sessionWaitMsMax: limits.sessionWait,
    changesPageItems: HOST_LIMITS.changesPageItems, // not configurable, because a request can set its own limit
    lowDiskBytes: limits.lowSpace,
  };
}
