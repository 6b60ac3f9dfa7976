// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The confirmation of each change of a configuration: the diff, the recipients and a reason.
import { html, useRef, useState } from './preact.js';
import { CallError } from './api.js';
import { Warnings } from './config-check.js';
import { Recipients } from './config-listeners.js';
import { ownRevision, useContent } from './config-versions.js';
import { useWarnings } from './config-warnings.js';
import { Difference } from './difference.js';
import { Dialog, Failure, reveal } from './parts.js';
import { useSubmission } from './submission.js';
import { t } from './text.js';

/** @import { ConfigState, Version } from './config-versions.js' */

/**
 * `after` is undefined while it loads, and null if it cannot be shown. `submit` gets the fields of the form.
 * They have `force` if the user accepts that listeners lack the secrets grant for a first sealed value.
 * `outdated` says why the change no longer applies, although the base is the same. `keepsStable` marks a change
 * that leaves the stable version alone; any other ends a running rollout.
 * @param {{ config: ConfigState, title: string, base: Version, after?: string | null, button: string,
 *   disabled?: boolean, submit: (fields: Record<string, string>) => Promise<void>, onClose: () => void,
 *   outdated?: string | false, keepsStable?: boolean, children: unknown }} props
 */
export function Review({
  config, title, base, after, button, disabled, outdated, keepsStable, submit, onClose, children,
}) {
  const { isRunning, error, run } = useSubmission();
  const form = useRef();
  const [mayForce, setMayForce] = useState(false);
  /** @param {SubmitEvent & { target: HTMLFormElement }} event */
  const onSubmit = (event) => {
    event.preventDefault();
    run(async () => {
      try {
        await submit(/** @type {Record<string, string>} */ (Object.fromEntries(new FormData(event.target))));
        onClose();
      } catch (failure) {
        if (failure instanceof CallError && failure.coded?.code === 'FIRST_SEALED_VALUE') setMayForce(true);
        throw failure;
      } finally {
        config.reload();
      }
    });
  };
  const endsRollout = config.canary && !keepsStable;
  const isStale = !isRunning && (Boolean(outdated) || base.revision !== config.stable.revision);
  return html`<${Dialog} wide title=${title} namespace=${config.key.namespace} onClose=${onClose}>
    <form class="config-stack" ref=${form} onSubmit=${onSubmit}>
      ${endsRollout && html`<div class="notice">${t('This ends the running canary rollout.')}</div>`}
      ${typeof after === 'string' && html`<${Difference} before=${base.content} after=${after} />`}
      <label>${t('Reason')}<input name="message" maxlength="1024" /></label>
      ${children}
      <${Failure} error=${error?.message !== outdated && error} place=${form.current} />
      ${mayForce && html`<label class="inline"><input type="checkbox" name="force" />${t('Publish anyway')}</label>`}
      ${isStale && html`<div class="notice" role="alert" ref=${reveal}>
        ${outdated || t('The configuration has changed meanwhile. Close this dialog to see the change.')}</div>`}
      <button class=${endsRollout ? 'confirm' : 'main confirm'}
        disabled=${disabled || isStale || after === undefined}>${button}</button>
    </form><//>`;
}

/**
 * Confirms that a version replaces the one that was stable when the dialog opened.
 * @param {{ config: ConfigState, version: Version, title: string, button: string, onClose: () => void,
 *   run: (request: object, version: Version, force: boolean) => Promise<void>, disabled?: boolean,
 *   children?: unknown }} props
 */
export function ReplaceDialog({ config, version, run, disabled, children, ...dialog }) {
  const { key } = config;
  const [base] = useState(config.stable);
  const { loaded, error } = useContent(key, version);
  const warnings = useWarnings(version.removed ? { key } : { key, toRevision: version.revision });
  /** @param {Record<string, string>} fields */
  const submit = ({ message, force }) => (
    loaded && run({ key, message, expectedRevision: ownRevision(key, base) }, loaded, Boolean(force)));
  return html`<${Review} ...${dialog} config=${config} base=${base} after=${loaded?.content} submit=${submit}
      disabled=${disabled || !warnings}>
    <${Warnings} ...${warnings} />
    <${Failure} error=${error} />${children}
    <${Recipients} config=${config} mode=${version.removed ? 'delete' : 'all'} gray=${version.rule && version.gray} />
  <//>`;
}
