/** The script of every page of the shop, which all work without it. It adds station suggestions, and polls an order until it is settled. */
document.documentElement.classList.add('scripted');

const SUGGEST_DELAY_MS = 120;
const BANK_POLL_MS = 3_000;
const BANK_POLLS_MAX = 100;
const RETRY_MS = 3_000;

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** Waits before a retry. The pause is random, so that a crowd that was refused together does not return together. */
const backOff = () => sleep(RETRY_MS * (0.5 + Math.random()));

const parsePage = async (response) => new DOMParser().parseFromString(await response.text(), 'text/html');

/** Fetches a page of the shop, or returns undefined if it did not come. @param onRefused Receives the `Retry-After` of a refusal in milliseconds. */
async function fetchPage(url, onRefused) {
  try {
    const response = await fetch(url);
    if (response.ok) return await parsePage(response);
    onRefused?.(1_000 * Number(response.headers.get('retry-after')) || 0);
    return undefined;
  } catch {
    return undefined;
  }
}

/** Makes a station field a combobox, as described in the WAI-ARIA Authoring Practices. */
function suggestStations(input) {
  const list = Object.assign(document.createElement('ul'), {
    id: `${input.id}-suggestions`,
    className: 'suggestions',
  });
  list.setAttribute('role', 'listbox');
  list.setAttribute('aria-label', input.labels[0].textContent);
  input.after(list);
  input.setAttribute('role', 'combobox');
  input.setAttribute('aria-autocomplete', 'list');
  input.setAttribute('aria-controls', list.id);
  let active = -1;
  let request = 0;

  const activate = (index) => {
    active = index;
    for (const [at, option] of [...list.children].entries())
      option.setAttribute('aria-selected', at === index);
    if (index < 0) input.removeAttribute('aria-activedescendant');
    else input.setAttribute('aria-activedescendant', list.children[index].id);
  };
  const show = (names) => {
    request += 1;
    list.replaceChildren(
      ...names.map((name, at) => {
        const option = Object.assign(document.createElement('li'), {
          id: `${list.id}-${at}`,
          textContent: name,
        });
        option.setAttribute('role', 'option');
        return option;
      }),
    );
    list.hidden = names.length === 0;
    input.setAttribute('aria-expanded', !list.hidden);
    activate(-1);
  };
  const choose = (option) => {
    input.value = option.textContent;
    show([]);
  };

  show([]);
  input.addEventListener('blur', () => show([]));
  input.addEventListener('input', async () => {
    const own = ++request;
    activate(-1);
    await sleep(SUGGEST_DELAY_MS);
    if (own !== request) return;
    const names = await fetch(`${input.dataset.suggest}?${new URLSearchParams({ q: input.value })}`)
      .then((response) => response.json())
      .catch(() => []);
    if (own === request) show(names);
  });
  input.addEventListener('keydown', (event) => {
    const count = list.children.length;
    // While an input method composes Chinese text, these keys belong to it.
    if (count === 0 || event.isComposing) return;
    if (event.key === 'ArrowDown') activate((active + 1) % count);
    else if (event.key === 'ArrowUp') activate((Math.max(active, 0) + count - 1) % count);
    else if (event.key === 'Escape') show([]);
    else if (event.key === 'Enter' && active >= 0) choose(list.children[active]);
    else return;
    event.preventDefault();
  });
  list.addEventListener('mousedown', (event) => {
    event.preventDefault(); // The field keeps the focus.
    if (event.target !== list) choose(event.target);
  });
}

function swapStations(button) {
  const { from, to } = button.form.elements;
  button.addEventListener('click', () => {
    [from.value, to.value] = [to.value, from.value];
  });
}

/** Loads a page of the checkout again after the gateway was too busy for it. These pages are always loaded with GET. */
async function retryPage() {
  if (!/\/(book\/.+|orders\/[^/]+)$/.test(location.pathname)) return;
  await backOff();
  location.replace(location.pathname + location.search);
}

/** Reloads the order once the bank has decided. */
async function awaitBank(link) {
  for (let polls = 0; polls < BANK_POLLS_MAX; polls++) {
    await sleep(BANK_POLL_MS);
    const page = await fetchPage(link.href);
    if (page !== undefined && page.querySelector('[data-awaits-bank]') === null)
      return location.replace(link.href);
  }
}

const BEHAVIOURS = {
  '[data-suggest]': suggestStations,
  '[data-swap]': swapStations,
  '[data-refused]': retryPage,
  '[data-awaits-bank]': awaitBank,
  '[data-print]': (button) => button.addEventListener('click', () => window.print()),
};

document.addEventListener('DOMContentLoaded', () => {
  for (const [selector, start] of Object.entries(BEHAVIOURS))
    for (const element of document.querySelectorAll(selector)) start(element);
});
