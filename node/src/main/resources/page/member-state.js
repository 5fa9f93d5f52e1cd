/** What a member is doing, in the words of `gm members` and `kubectl describe`. */

/**
 * @param {import('./cluster.js').Member} member
 * @param {string | null} leader of its group
 */
export function memberState(member, leader) {
  const leads = member.memberId === leader;
  if (member.drained) return 'drained';
  if (member.standby && !leads) return 'standing by';
  if (member.ready === false) return 'not ready';
  return leads ? 'leading' : 'serving';
}
