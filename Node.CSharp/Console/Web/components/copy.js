// Copies texts to the clipboard, and saves files.

import { useState } from '../lib/preact.hooks.js';
import { html } from './html.js';

/** @param {{ label: string, text: () => string }} props */
export function CopyButton({ label, text }) {
  const [isDone, setDone] = useState(false);
  /** @param {{ currentTarget: HTMLElement }} event */
  const click = async ({ currentTarget }) => {
    await copy(text(), currentTarget);
    setDone(true);
    setTimeout(() => setDone(false), 2_000);
  };
  return html`
    <button type="button" class="plain icon copy ${isDone ? 'done' : ''}" aria-label=${label}
      title=${isDone ? 'Copied' : label} onClick=${click} />`;
}

/** A command with a button that copies it. @param {{ name: string, label: string, command: string }} props */
export function CommandLine({ name, label, command }) {
  return html`
    <div class="line">
      <span class="muted">${name}</span>
      <code tabindex="0" role="region" aria-label="Command ${label}">${command}</code>
      <${CopyButton} label="Copy the command ${label}" text=${() => command} />
    </div>`;
}

/** Downloads data as a file. @type {(parts: BlobPart[], name: string) => void} */
export function save(parts, name) {
  const href = URL.createObjectURL(new Blob(parts));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/**
 * Without TLS, browsers do not provide the clipboard API.
 * @type {(text: string, button: HTMLElement) => Promise<void>}
 */
async function copy(text, button) {
  if (navigator.clipboard) {
    await navigator.clipboard.writeText(text);
    return;
  }

  const field = Object.assign(document.createElement('textarea'), { className: 'skip', value: text });
  // Other elements cannot have the focus while a dialog is open.
  button.after(field);
  field.select();
  document.execCommand('copy');
  field.remove();
  button.focus();
}
