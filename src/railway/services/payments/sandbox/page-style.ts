/**
 * The style sheet and the icon of the sandbox bank's payment page, in the colours of the shop. They are part of the page, because the
 * bank runs without the web gateway.
 */

export const ICON = `data:image/svg+xml,${encodeURIComponent(
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="7" fill="#0b3a6e"/><path fill="#fff" fill-rule="evenodd" d="M12 6h8a4 4 0 0 1 4 4v9a3 3 0 0 1-3 3H11a3 3 0 0 1-3-3v-9a4 4 0 0 1 4-4zm-1 4v5h10v-5zm1.2 7.3a1.3 1.3 0 1 0 0 2.6 1.3 1.3 0 0 0 0-2.6zm7.6 0a1.3 1.3 0 1 0 0 2.6 1.3 1.3 0 0 0 0-2.6z"/><path d="m12 24-2 3m10-3 2 3" stroke="#fff" stroke-width="2" stroke-linecap="round"/></svg>',
)}`;

export const STYLE = `
* { box-sizing: border-box }
body { margin: 0; background: #f3f5f8; color: #14202e; overflow-wrap: anywhere;
  font: 1rem/1.5 Inter, system-ui, -apple-system, "Segoe UI", Roboto, "PingFang SC", "Microsoft YaHei", "Noto Sans CJK SC", sans-serif }
a { color: #0b3a6e }
:focus-visible { outline: 3px solid #2f7de1; outline-offset: 2px }
header { background: #0b3a6e; color: #fff; border-bottom: 3px solid #f5b83d }
header div, main { max-width: 32rem; margin: 0 auto; padding: 0 1rem }
header div { display: flex; align-items: center; gap: .5rem; min-height: 3.5rem }
header strong { font-size: 1.2rem }
header span { padding: .1rem .6rem; border-radius: 1rem; background: #f5b83d; color: #072849; font-size: .875rem; font-weight: 700 }
header a { margin-left: auto; padding: .625rem 0; color: #fff }
header :focus-visible { outline-color: #f5b83d }
main > * { margin: 1rem 0 }
section, details { background: #fff; border: 1px solid #d9e0e8; border-radius: 12px }
section { padding: 1.5rem 1.25rem 1.25rem; text-align: center }
h1 { margin: 0; color: #55657a; font-size: 1rem; font-weight: 600 }
h1.paid { color: #12703f }
h1.closed { color: #b3261e }
.amount { margin: 0; color: #0b3a6e; font-size: 2.25rem; font-weight: 700; font-variant-numeric: tabular-nums }
.order { margin: 0 0 1.25rem; color: #55657a; font-size: .875rem }
.warning, .problem { padding: .75rem 1rem; border-radius: 8px; text-align: start }
.warning { background: #fff4dc; color: #8a5200; border: 1px dashed #8a5200 }
.problem { background: #fdecea; color: #b3261e }
button, .button { display: block; width: 100%; min-height: 44px; padding: .625rem 1rem; border: 1px solid #0b3a6e; border-radius: 8px;
  background: #fff; color: #0b3a6e; font: inherit; font-weight: 600; text-decoration: none; cursor: pointer }
button:hover, .button:hover { background: #e8f0fa }
.primary { padding: .75rem 1rem; border-color: #c2410c; background: #c2410c; color: #fff; font-size: 1.1rem }
button.primary:hover, a.primary:hover { background: #9a3412 }
section .button { margin-top: .75rem }
summary { padding: .75rem 1.25rem; color: #0b3a6e; font-weight: 600; cursor: pointer }
details form { display: grid; gap: .5rem; padding: 0 1.25rem 1.25rem }
details button { border-color: #d9e0e8; text-align: start }
details small { display: block; color: #55657a; font-size: .875rem; font-weight: 400 }
`;
