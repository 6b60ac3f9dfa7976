// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

import { html, useEffect, useRef } from './preact.js';

/** A result that takes the focus, because its button disappears. @param {{ children: unknown }} props */
export function Success({ children }) {
  const element = useRef();
  useEffect(() => element.current.focus(), []);
  return html`<p ref=${element} class="good" role="status" tabindex="-1">${children}</p>`;
}
