// Shows, reveals and clears secrets. The value of a secret's key is only a reference. The cluster audits each
// read of the text, so the console reads it only on request.

import { call } from './api.js';
import { fromText, label } from './bytes.js';
import { explain, proposeChange } from './change.js';
import { clearSecretLines } from './commands.js';
import { fact, fill, make, showCount } from './dom.js';
import { showContent } from './value.js';

async function readStored(key, signal) {
  return (await call('/v3/secrets/read', { keys: [btoa(key)] }, signal)).secrets[0];
}

function contentOf({ reference = '', value = '', is_lost: isLost }, row) {
  const name = `The secret “${label(row.key)}”`;
  if (atob(reference) !== row.value) {
    throw new Error(`${name} has changed, and only its current version can be read.`);
  }

  if (isLost) {
    throw new Error(`${name} has no value, because the cluster was restored without its data key.`);
  }

  return atob(value);
}

/** Returns the bytes of the secret that a key has now; null if the key is not a secret. */
export async function readCurrentSecret(key, signal) {
  const secret = await readStored(key, signal);
  return secret.reference ? contentOf(secret, { key, value: atob(secret.reference) }) : null;
}

/** Returns the bytes of a row's secret. Throws if the row is not the current version. */
export async function readSecret(row, signal) {
  return contentOf(await readStored(row.key, signal), row);
}

/** Shows the current version of a secret, with a button that reveals its text. */
export function showSecret(row, signal, facts) {
  const content = make('div');
  const readers = make('div');
  const button = make('button', { type: 'button', onclick: toggle }, 'Reveal');
  /** Ends the shown text; null while it is hidden. */
  let revealed = null;
  hide();
  showReaders(readers, row.key, signal);
  return make('div', null, make('div', { class: 'about' }, facts, button), content, readers);

  function hide() {
    revealed?.abort();
    revealed = null;
    fill(button, 'Reveal');
    fill(content, make('p', { class: 'muted' }, 'This is a secret. The cluster audits each time it is revealed.'));
  }

  async function toggle() {
    if (revealed) {
      hide();
      return;
    }

    revealed = new AbortController();
    const ended = AbortSignal.any([signal, revealed.signal]);
    fill(button, 'Hide');
    const shown = await readSecret(row, ended)
      .then(bytes => showContent(bytes, ended), error => make('p', { class: 'fault' }, explain(error)));
    if (!ended.aborted) {
      fill(content, shown);
      showReaders(readers, row.key, signal);
    }
  }
}

/**
 * @typedef {{ user?: string, principal?: string }} Reader
 * @typedef {{ created?: string, author?: Reader, rotate_by?: string, readers?: Reader[], doubt?: string }} Secret
 */

/** @type {(element: Element, key: string, signal: AbortSignal) => Promise<void>} */
async function showReaders(element, key, signal) {
  try {
    const { secrets = [] } = await call('/v3/secrets/list', { key: btoa(key) }, signal);
    fill(element, secrets.map(describe));
  } catch (error) {
    fill(element, make('p', { class: 'fault' }, explain(error)));
  }
}

/** @param {Secret} secret */
function describe({ created, author, rotate_by: rotateBy, readers, doubt }) {
  return [
    make('dl', { class: 'facts readers' },
      author && fact('Created', `${new Date(+created).toLocaleString()} by ${nameOf(author)}`),
      rotateBy && fact('Rotate by', new Date(+rotateBy).toLocaleDateString()),
      readers && fact('Seen by', readers.map(nameOf).join(', '))),
    doubt && make('p', { class: 'muted' }, `Others may have seen it: ${doubt}.`),
  ];
}

/** @param {Reader} reader */
function nameOf({ user = '(anyone)', principal }) {
  return label(fromText(principal ? `${user} (${principal})` : user));
}

export function clearSecret(key, signal) {
  return proposeChange('Clear a secret', {
    what: () => `This permanently destroys all versions of “${label(key)}” except for the current one. `
      + 'Nobody can restore them from the history afterwards.',
    lines: () => clearSecretLines(key),
    act: () => call('/v3/secrets/clear', { key: btoa(key) }),
    done: ({ destroyed = 0 }) => `${showCount(Number(destroyed), 'version')} destroyed.`,
    button: 'Destroy',
    isDangerous: true,
  }, signal);
}
