// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Steps on the page of one configuration.

/** Replaces the editor's text by keyboard. `fill` would insert at the cursor. */
export async function setContent(page, text) {
  await page.getByRole('textbox', { name: 'Content' }).press('ControlOrMeta+a');
  await page.keyboard.insertText(text);
}

/** Publishes the draft for all, through its dialog. */
export async function publishDraft(page) {
  const button = { name: 'Publish', exact: true };
  await page.getByRole('button', button).click();
  await page.getByRole('dialog').getByRole('button', button).click();
  await page.getByText('Published as revision').waitFor();
}
