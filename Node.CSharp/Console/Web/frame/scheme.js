// The color scheme that the user has chosen in this browser, if it differs from the system's.

const schemeKey = 'kv-scheme';

export function applyScheme() {
  const chosen = localStorage.getItem(schemeKey);
  if (chosen) {
    document.documentElement.dataset.scheme = chosen;
  } else {
    delete document.documentElement.dataset.scheme;
  }

  dispatchEvent(new Event('scheme'));
}

export function switchScheme() {
  const system = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
  const next = (localStorage.getItem(schemeKey) ?? system) === 'dark' ? 'light' : 'dark';
  next === system ? localStorage.removeItem(schemeKey) : localStorage.setItem(schemeKey, next);
  applyScheme();
}
