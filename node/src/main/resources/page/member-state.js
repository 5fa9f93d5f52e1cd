/** What a member is doing, in the words of `gm members` and `kubectl describe`. */

/**
 * @param {import('./cluster.js').Member} member
 * @param {string | null} leader of its group
 * @param {boolean} [isUnavailable] whether the node knows that it can't do the leader's work
 * @param {boolean} [isSilent] whether it is missing heartbeats
 */
export function memberState(member, leader, isUnavailable, isSilent) {
  if (isSilent) return 'silent';
  const leads = member.memberId === leader;
  if (member.drained) return 'drained';
  if (member.fit === false) return 'not ready';
  // a standby that joined below format level 8 is not marked, but only a standby stays in line for the lead while it is not ready
  const isStandby = member.standby || (member.ready === false && (member.leadOrder ?? 0) > 0);
  if (isStandby && !leads) return 'standing by';
  if (member.ready === false) return 'not ready';
  if (leads && isUnavailable) return 'unavailable';
  return leads ? 'leading' : 'serving';
}
