// Templates for Preact. Their values are never parsed as HTML, so keys and values can safely contain anything.

import htm from '../lib/htm.js';
import { h } from '../lib/preact.js';

/** Anything that a template can show. @typedef {import('../lib/preact.js').ComponentChildren} Content */

export const html = htm.bind(h);
