/** A dialog at the side, which is open while the URL says so. */

import { navigate } from './route.js';

/** Closes whichever drawer is open. */
export const closeDrawer = () => navigate({ change: '', member: '' });

/** @param {HTMLDialogElement} dialog */
export function closeByUrl(dialog) {
  dialog.addEventListener('cancel', closeDrawer);
  // a click outside the dialog closes it
  dialog.addEventListener('click', (event) => {
    if (event.target === dialog) closeDrawer();
  });
}
