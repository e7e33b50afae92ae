/**
 * The shop's only script. Every page works without it. It adds station suggestions, a live total, arrow keys in the seat map, the
 * payment countdown, and the polling of the bank and the waiting room. It writes only text into the page.
 */
document.documentElement.classList.add('scripted');

const SUGGEST_DELAY_MS = 120;
const BANK_POLL_MS = 3_000;
const BANK_POLLS_MAX = 100;
const RETRY_MS = 5_000;

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** Fetches a page of the shop, or returns undefined if it did not come. */
async function fetchPage(url) {
  try {
    const response = await fetch(url);
    return response.ok ? new DOMParser().parseFromString(await response.text(), 'text/html') : undefined;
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

/** Keeps the total equal to the sum of the chosen fares, whose values have the form `KIND:AMOUNT`. */
function showTotal(output) {
  const digits = Number(output.dataset.digits);
  const money = new Intl.NumberFormat(document.documentElement.lang, {
    style: 'currency',
    currency: output.dataset.currency,
    currencyDisplay: 'narrowSymbol',
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
    trailingZeroDisplay: 'stripIfInteger',
  });
  const update = () => {
    const total = new FormData(output.form)
      .getAll('fare')
      .reduce((sum, fare) => sum + Number(fare.split(':')[1]), 0);
    const text = money.format(total / 10 ** digits);
    if (text !== output.textContent) output.textContent = text;
  };
  output.form.addEventListener('change', update);
  // A browser restores the chosen fares when the buyer comes back to the page.
  window.addEventListener('pageshow', update);
}

const ARROWS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

/** Makes the seat map one tab stop, in which the arrow keys move. Choosing a seat too many gives up the one that was chosen first. */
function chooseSeats(coach) {
  const seats = [...coach.querySelectorAll('input')];
  let chosen = seats.filter((seat) => seat.checked);
  const enter = (current) => {
    for (const seat of seats) seat.tabIndex = seat === current ? 0 : -1;
  };
  enter(chosen[0] ?? seats[0]);
  coach.addEventListener('focusin', ({ target }) => enter(target));
  coach.addEventListener('change', ({ target }) => {
    chosen = [...new Set([...chosen, target])].filter((seat) => seat.checked);
    const passengers = new FormData(target.form).getAll('document').length;
    while (chosen.length > passengers) chosen.shift().checked = false;
  });
  coach.addEventListener('keydown', (event) => {
    if (!(event.key in ARROWS)) return;
    event.preventDefault();
    const [dx, dy] = ARROWS[event.key];
    const origin = event.target.getBoundingClientRect();
    // The nearest free seat in the arrow's direction wins, and one in the same line wins over all others.
    const distanceOf = (seat) => {
      const { x, y } = seat.getBoundingClientRect();
      const along = (x - origin.x) * dx + (y - origin.y) * dy;
      return along > 1 ? along + 100 * Math.abs((x - origin.x) * dy + (y - origin.y) * dx) : Infinity;
    };
    const distances = seats.map(distanceOf);
    const least = Math.min(...distances);
    if (least < Infinity) seats[distances.indexOf(least)].focus();
  });
}

/** Counts down from the time that the server sent, so that a wrong clock in the browser does not matter. */
async function countDown(timer) {
  const endMs = Date.now() + Number(timer.dataset.leftMs);
  for (let leftMs = endMs - Date.now(); leftMs > 0; leftMs = endMs - Date.now()) {
    const seconds = Math.ceil(leftMs / 1_000);
    timer.textContent = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
    await sleep(leftMs % 1_000 || 1_000);
  }
  location.replace(location.pathname);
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

/** Shows the buyer's place as it changes, and submits the prepared order at the buyer's turn. */
async function awaitTurn(form) {
  const status = form.querySelector('[role=status]');
  let { dataset } = status.firstElementChild;
  await sleep(Number(dataset.pollMs));
  while (!('submit' in dataset)) {
    const next = (await fetchPage(form.dataset.queue))?.querySelector('[data-poll-ms]');
    // A screen reader reads the status aloud each time that it is replaced.
    if (next && next.textContent !== status.textContent) status.replaceChildren(next);
    dataset = next?.dataset ?? { pollMs: RETRY_MS };
    await sleep(Number(dataset.pollMs));
  }
  form.submit();
}

const BEHAVIOURS = {
  '[data-suggest]': suggestStations,
  '[data-swap]': swapStations,
  '[data-total]': showTotal,
  '.coach': chooseSeats,
  '[data-left-ms]': countDown,
  '[data-awaits-bank]': awaitBank,
  '[data-queue]': awaitTurn,
  '[data-print]': (button) => button.addEventListener('click', () => window.print()),
};

document.addEventListener('DOMContentLoaded', () => {
  for (const [selector, start] of Object.entries(BEHAVIOURS))
    for (const element of document.querySelectorAll(selector)) start(element);
});
