// Shows, reveals and clears secrets. The value of a secret's key is only a reference. The cluster audits each read of
// the text, so the console reads it only on request.

import { call, query } from '../../api/calls.js';
import { readSecret } from '../../api/keys.js';
import { useData } from '../../api/use-data.js';
import { proposeChange } from '../../components/change-dialog.js';
import { html } from '../../components/html.js';
import { fact } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { Bytes } from '../../components/value.js';
import { useState } from '../../lib/preact.hooks.js';
import { fromText, label } from '../../text/bytes.js';
import { clearSecretLines } from '../../text/commands.js';
import { showCount } from '../../text/format.js';

/** @import { Author, SecretInfo } from '../../api/types.js' */

/** @param {{ row: import('../../api/keys.js').Row, facts: import('../../components/html.js').Content }} props */
export function Secret({ row: { key, value }, facts }) {
  const [isRevealed, setRevealed] = useState(false);
  const text = useData(({ signal }) => readSecret(key, signal, value), [isRevealed], { isPaused: !isRevealed });
  // Revealing the secret adds a reader.
  const listed = useData(({ signal }) => query('/v3/secrets/list', { key: btoa(key) }, signal), [], {
    refreshOn: [text.value],
  });
  return html`
    <div class="about">${facts}<button onClick=${() => setRevealed(!isRevealed)}>
      ${isRevealed ? 'Hide' : 'Reveal'}</button></div>
    ${
      isRevealed
        ? loaded(text, { isPart: true }, bytes => html`<${Bytes} bytes=${bytes ?? ''} />`)
        : html`<p class="muted">This is a secret. The cluster audits each time it is revealed.</p>`
    }
    ${loaded(listed, { isPart: true }, ({ secrets = [] }) => secrets.map(describe))}`;
}

/** @param {SecretInfo} secret */
function describe({ created, author, rotate_by: rotateBy, readers, doubt }) {
  return html`
    <dl class="facts readers">
      ${author && fact('Created', `${new Date(Number(created)).toLocaleString()} by ${nameOf(author)}`)}
      ${rotateBy && fact('Rotate by', new Date(Number(rotateBy)).toLocaleDateString())}
      ${readers && fact('Seen by', readers.map(nameOf).join(', '))}
    </dl>
    ${doubt && html`<p class="muted">Others may have seen it: ${doubt}.</p>`}`;
}

/** @param {Author} reader */
function nameOf({ user = '(anyone)', principal }) {
  return label(fromText(principal ? `${user} (${principal})` : user));
}

/** @param {string} key */
export function clearSecret(key) {
  return proposeChange({
    title: 'Clear a secret',
    what: () =>
      `This permanently destroys all versions of “${label(key)}” except for the current one. ` +
      'Nobody can restore them from the history afterwards.',
    lines: () => clearSecretLines(key),
    async act() {
      const { destroyed = 0 } = await call('/v3/secrets/clear', { key: btoa(key) });
      return `${showCount(Number(destroyed), 'version')} destroyed.`;
    },
    button: 'Destroy',
    isDangerous: true,
  });
}
