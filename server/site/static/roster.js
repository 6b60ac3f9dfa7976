// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The theme opens the section of the current page, but does not scroll the sidebar to it.
const sidebar = document.querySelector('.sidebar-scroll');
const current = sidebar?.querySelector('.current-page');
if (current) {
  const top = current.getBoundingClientRect().top - sidebar.getBoundingClientRect().top;
  sidebar.scrollBy({ top: top - sidebar.clientHeight / 2, behavior: 'instant' });
}
