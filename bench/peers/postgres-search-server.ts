/**
 * A bare node:http server that answers a search with one prepared statement, in which PostgreSQL also builds the JSON. The response has
 * trains, times and free seats, but no prices. The arguments are a port and the URL of the database.
 */
import { createServer } from 'node:http';
import postgres from 'postgres';

const [port, url = ''] = process.argv.slice(2);
// The generic plan saves planning the joins for each search.
const sql = postgres(url, {
  max: 8,
  connection: { plan_cache_mode: 'force_generic_plan', jit: 'off', random_page_cost: '1.1' },
});

async function search(query: URLSearchParams): Promise<Buffer> {
  const [row] = await sql`
    SELECT '{"data":' || coalesce(json_agg(offer), '[]') || '}' FROM (
      SELECT line, train, date, a.station AS "from", a.name AS "fromName", b.station AS "to", b.name AS "toName", a.departure, b.arrival, (
        SELECT json_agg(c) FROM (
          SELECT class, (SELECT min(n) FROM unnest(free[a.stop + 1 : b.stop]) n) AS "seatsLeft" FROM seats WHERE seats.run = a.run
        ) c
      ) AS classes
      FROM calls a JOIN calls b ON b.run = a.run AND b.stop > a.stop JOIN runs ON runs.run = a.run
      WHERE a.station = ${query.get('from')} AND a.day = ${query.get('date')} AND b.station = ${query.get('to')}
      ORDER BY a.departure
    ) offer`.raw();
  return row![0]!;
}

createServer({ keepAliveTimeout: 65_000 }, (request, response) => {
  search(new URLSearchParams(request.url?.split('?')[1])).then(
    (body) =>
      response
        .writeHead(200, { 'content-type': 'application/json', 'content-length': body.length })
        .end(body),
    (error: unknown) => {
      process.stderr.write(`search failed: ${String(error)}\n`);
      response.writeHead(500, { 'content-length': 0 }).end();
    },
  );
}).listen(Number(port), '127.0.0.1');
