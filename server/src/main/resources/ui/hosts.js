// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Hosts as values, for the filters that run in the browser. The server has the same rules.

/** @param {string} host */
export const withoutBrackets = (host) => host.replace(/^\[+(.*?)]+$/, '$1');

/**
 * One spelling for each IPv6 address; an IPv4-mapped one becomes its IPv4 address. Other strings stay as they are.
 * @param {string} host
 */
function canonical(host) {
  const bare = withoutBrackets(host).replace(/%[^:]*$/, '');
  if (!/^[\da-f]*:[\da-f]*:[\da-f:.]*$/.test(bare)) return host;
  let hostname;
  try {
    ({ hostname } = new URL(`http://[${bare}]`));
  } catch {
    return host;
  }
  const [, ...mapped] = /^\[::ffff:(\w+):(\w+)]$/.exec(hostname) ?? [];
  const groups = mapped.map((group) => parseInt(group, 16));
  return groups.length ? groups.flatMap((group) => [group >> 8, group & 255]).join('.') : hostname;
}

/** What a word may mean: itself, or a host with a port. @param {string} word */
function readings(word) {
  const [, host, port] = /^(.+):(\d+)$/.exec(word) ?? [];
  return host ? [canonical(word), `${canonical(host)}:${port}`] : [canonical(word)];
}

/**
 * Whether a text has an address, with or without its port, in another spelling.
 * @param {string} text in lower case @param {string} word in lower case
 */
export function hasAddress(text, word) {
  if (!/[:.]/.test(word)) return false;
  const wanted = readings(word);
  return text.split(/\s+/).flatMap(readings)
    .some((found) => wanted.some((each) => found === each || found.startsWith(`${each}:`)));
}
