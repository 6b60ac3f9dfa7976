// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The help page: the common tasks and terms, for a user who has only the server.
import { html } from './preact.js';
import { t } from './text.js';

/** Each task names the page of the manual that has the details. */
const tasks = [
  [t('Register a service'), 'getting-started.md',
    t('An application registers itself, with the Java SDK, the Spring Boot starter or a Nacos client. Give it the address of this server.')],
  [t('Find something'), 'console.md',
    t('Press / or Ctrl+K, and type a part of a name or the beginning of an IP address. The search covers all namespaces that you may read.')],
  [t('Find out why an instance gets no calls'), 'troubleshooting.md',
    t('Open its service, and choose Explain in its row. For a failed call, use Services > Diagnosis.')],
  [t('Take a host or zone out of traffic'), 'deployments.md',
    t('Under Traffic, choose Dry run to see what each service loses, then Drain. Undrain brings the instances back.')],
  [t('Change a configuration safely'), 'rollouts.md',
    t('Edit it, choose Publish, and select Canary rollout. If listeners fail, Roster rolls the change back. The tab History restores any earlier version.')],
  [t('Promote a change to another namespace'), 'console.md',
    t('Open the configuration, compare it with the target on the tab Compare, and open it as a draft there.')],
  [t('Keep a password secret'), 'secrets.md',
    t('In the editor, choose Seal a value. The server must run with --secret-keys.')],
];

const terms = [
  [t('Namespace'), t('Separates environments or teams. It can inherit services and configurations from a parent.')],
  [t('Application'), t('What you deploy, known by its name.')],
  [t('Client'), t('One running copy of an application, connected to Roster.')],
  [t('Instance'), t('One address of a service.')],
  [t('Subscriber'), t('A client that follows the instances of a service.')],
  [t('Listener'), t('A client that follows a configuration.')],
  [t('Stable version'), t('The content that listeners get, unless a gray version or a canary rollout selects them.')],
  [t('Gray version'), t('Content for the clients that a rule selects. It stays until you end it.')],
  [t('Canary rollout'), t('Gives new content to more listeners step by step, while they stay healthy.')],
  [t('Drain'), t('Removes instances from the lists of consumers, without stopping them.')],
  [t('Suspended evictions'), t('When many instances are lost at once, Roster suspects the network and keeps some listed.')],
];

/** @returns {unknown} the page */
export const Help = () => html`<div class="head"><h1>${t('Help')}</h1></div>
  <section class="card help"><h2>${t('Common tasks')}</h2>
    <dl>${tasks.map(([task, page, how]) => html`<dt>${task}</dt>
      <dd>${how} <span class="soft">${t('Manual: {0}', page)}</span></dd>`)}</dl>
    <p class="soft">${t('You see only the pages and buttons that your permissions allow.')}</p></section>
  <section class="card help"><h2>${t('Terms')}</h2>
    <dl>${terms.map(([term, meaning]) => html`<dt>${term}</dt><dd>${meaning}</dd>`)}</dl></section>
  <section class="card help"><h2>${t('The full manual')}</h2><dl>
    <dt>${t('In the release archive')}</dt><dd><code>docs/README.md</code></dd>
    <dt>${t('In the Debian package')}</dt><dd><code>/usr/share/doc/roster/manual/README.md</code></dd>
    <dt>${t('For the command line')}</dt><dd><code>roster --help</code></dd></dl></section>`;
