/** `npm run demo`: a sale in which nodes die. With `orders` as its first word the tickets are paid for, with `upgrade` a cluster of
 *  an older build is upgraded, with `downgrade` an upgrade is taken back, with `storm` trains with paid orders are cancelled and
 *  re-seated, and with `rush` a crowd competes for one train through the web gateways. */
if (process.argv[2] === 'orders') {
  process.argv.splice(2, 1);
  await import('./orders/demo.js');
} else if (process.argv[2] === 'upgrade') {
  process.argv.splice(2, 1);
  await import('./upgrade/demo.js');
} else if (process.argv[2] === 'downgrade') {
  process.argv.splice(2, 1);
  await import('./upgrade/downgrade-demo.js');
} else if (process.argv[2] === 'storm') {
  process.argv.splice(2, 1);
  await import('./storm/demo.js');
} else if (process.argv[2] === 'rush') {
  process.argv.splice(2, 1);
  await import('./rush/demo.js');
} else await import('./sale/demo.js');
