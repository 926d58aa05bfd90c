// Keeps the scroll offset and the focus in the browser's history, so that Back and a reload return to them.

const main = document.getElementById('main');

/** The position of a view that is still loading. */
let pending;

function focusedKey() {
  return /** @type {HTMLElement} */ (document.activeElement).dataset.key;
}

/** Adds fields to the state of the current history entry. */
export function remember(fields) {
  history.replaceState({ ...history.state, ...fields }, '');
}

/**
 * Called before a view replaces another. A new history entry keeps the focus, if its view has the same control.
 * @param {boolean} navigated false when the page loads, where the focus belongs at the top
 */
export function leavePosition(navigated) {
  pending = { offset: 0, focus: focusedKey(), ...history.state };
  if (navigated) {
    main.focus({ preventScroll: true });
  }
}

export function restorePosition() {
  if (pending) {
    scrollTo(0, pending.offset);
    if (pending.focus && document.activeElement === main) {
      /** @type {HTMLElement} */ (main.querySelector(`[data-key="${CSS.escape(pending.focus)}"]`))?.focus();
    }
    pending = undefined;
  }
}

history.scrollRestoration = 'manual';
document.addEventListener('scrollend', () => pending || remember({ offset: scrollY }));
document.addEventListener('click', () => pending || remember({ offset: scrollY, focus: focusedKey() }));
