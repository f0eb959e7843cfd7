// @ts-check

/**
 * The anchor that GitHub gives a heading. The website uses the same, so each link works in both places.
 * @param {string} heading
 */
export const anchorOf = (heading) =>
  heading
    .toLowerCase()
    .replaceAll(/[^\w\s-]/g, '')
    .replaceAll(' ', '-');
