/** Formats numbers and times. */

const NUMBERS = new Intl.NumberFormat('en');
const CLOCK = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', second: '2-digit' });
const DAY = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });
const DAY_MILLIS = 24 * 3600 * 1000;

/** @param {number} figure */
export function number(figure) {
  return NUMBERS.format(figure);
}

/**
 * "1 member", "12 members".
 * @param {number} figure
 * @param {string} thing
 */
export function count(figure, thing) {
  return `${number(figure)} ${thing}${figure === 1 ? '' : 's'}`;
}

/**
 * As short as possible: "8 s", "12 min", "3 h", "2 d".
 * @param {number} millis
 */
export function duration(millis) {
  const seconds = Math.max(0, Math.round(millis / 1000));
  if (seconds < 100) return `${seconds} s`;
  if (seconds < 6000) return `${Math.round(seconds / 60)} min`;
  return seconds < 48 * 3600 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86400)} d`;
}

/**
 * The time of day; the date if it is not of the last 24 hours.
 * @param {number} at milliseconds since 1970
 * @param {number} now
 */
export function time(at, now) {
  return now - at < DAY_MILLIS ? CLOCK.format(at) : DAY.format(at);
}

/**
 * The date and the time of day.
 * @param {number} at milliseconds since 1970
 */
export function moment(at) {
  return `${DAY.format(at)} ${CLOCK.format(at)}`;
}

/**
 * "a", "a and b", "a, b and c".
 * @param {string[]} words
 */
export function sentence(words) {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}
