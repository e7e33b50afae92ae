/** Decides which part of a leader's append a follower takes once its disk is exhausted. */
import type { Message } from '../../../raft/message.js';
import type { GroupLog } from '../../../store/log/group-log.js';

/**
 * Returns the append without the entries that would need more space, or undefined if it is to be dropped like a lost message.
 *
 * The follower takes a new leader's empty entry, without which the group would serve no linearizable read. It also takes the entry that
 * replaces its uncommitted ones, because the space that is set aside for their rows may be all that it lacks. The leader finds that
 * entry only if the follower rejects the appends that do not match its log.
 */
export function withoutNewData(log: Pick<GroupLog, 'term'>, message: Message): Message | undefined {
  const { entries } = message;
  if (entries.length === 0) return message;
  if (log.term(message.index) !== message.logTerm) return { ...message, entries: [] };
  const conflict = entries.findIndex(({ index, term }) => (log.term(index) ?? term) !== term);
  const end = entries.findIndex(
    ({ index, term, data }, at) => at !== conflict && data.length > 0 && log.term(index) !== term,
  );
  if (end === -1) return message;
  return end === 0 ? undefined : { ...message, entries: entries.slice(0, end) };
}
