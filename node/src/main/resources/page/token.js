/**
 * The caller's bearer token. It comes in the fragment of the URL, which browsers never send, or from the form of the
 * page. It stays in this tab: a reload keeps it, and closing the tab forgets it.
 */

const KEY = 'token';

/**
 * Takes the token out of the URL, so that it is in no history and no bookmark.
 * @returns {boolean} whether there was one
 */
export function takeTokenFromUrl() {
  const parts = location.hash.slice(1).split('&');
  const isToken = (/** @type {string} */ part) => part.startsWith(`${KEY}=`);
  const found = parts.find(isToken);
  if (found === undefined) return false;
  // unlike in a query, a plus sign stands for itself
  setToken(new URLSearchParams(found.replaceAll('+', '%2B')).get(KEY) ?? '');
  const rest = parts.filter((part) => !isToken(part)).join('&');
  history.replaceState(null, '', `${location.pathname}${location.search}${rest && `#${rest}`}`);
  return true;
}

/** @returns {string | null} */
export function token() {
  return sessionStorage.getItem(KEY);
}

/** @param {string} text */
export function setToken(text) {
  sessionStorage.setItem(KEY, text.trim());
}

/** Forgets the token, and everything that the page has read with it. */
export function signOut() {
  sessionStorage.clear();
  history.replaceState(null, '', location.pathname + location.search);
  location.reload();
}
