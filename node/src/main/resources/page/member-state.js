/** What a member is doing, in the words of `gm members` and `kubectl describe`. */

/**
 * @param {import('./cluster.js').Member} member
 * @param {string | null} leader of its group
 * @param {boolean} [isUnavailable] whether the node knows that it can't do the leader's work
 */
export function memberState(member, leader, isUnavailable) {
  const leads = member.memberId === leader;
  if (member.drained) return 'drained';
  if (member.standby && !leads) return 'standing by';
  if (member.ready === false) return 'not ready';
  if (leads && isUnavailable) return 'unavailable';
  return leads ? 'leading' : 'serving';
}
