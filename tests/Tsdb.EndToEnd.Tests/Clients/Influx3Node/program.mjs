// Reads what it wrote, at each address. Arguments: a token of the tenant shop, a token of all tenants, and the addresses.
import assert from "node:assert/strict";
import { InfluxDBClient } from "@influxdata/influxdb3-client";

const [token, adminToken, ...hosts] = process.argv.slice(2);
const influxql = { type: "influxql" };
console.warn = () => {}; // the client warns of every unsigned integer, which Arrow reads as a BigInt

async function all(rows) {
  const found = [];
  for await (const row of rows) found.push(row);
  return found;
}

for (const [n, host] of hosts.entries()) {
  const [client, admin, stranger] = [token, adminToken, "wrong"].map((secret) => new InfluxDBClient({ host, token: secret, database: "till" }));
  const query = `SELECT * FROM node${n}`;
  await client.write(`node${n},host=a f=1.5,i=-2i,u=3u,b=t,s="é" 1700000000123000000\nnode${n},host=b f=2 1700000001000000000`);

  assert.deepEqual(await all(client.query(`${query} WHERE host = $host`, "till", { ...influxql, params: { host: "a" } })), [
    { "iox::measurement": `node${n}`, time: 1700000000123, host: "a", f: 1.5, i: -2, u: 3n, b: true, s: "é" },
  ]);
  const [point] = await all(client.queryPoints(query, "till", influxql));
  assert.deepEqual([point.getMeasurement(), point.getTagNames()], [`node${n}`, ["host"]]);
  assert.deepEqual(["f", "i", "u", "b", "s"].map((name) => point.getFieldType(name)), ["float", "integer", "uinteger", "boolean", "string"]);
  assert.deepEqual(await all(client.query(`${query} WHERE f > 9`, "till", influxql)), []);

  assert.equal((await all(admin.query(query, "till", { ...influxql, headers: { "X-Scope-OrgID": "shop" } }))).length, 2);
  await assert.rejects(all(admin.query(query, "till", influxql)), { code: "NOT_FOUND" });
  await assert.rejects(all(stranger.query(query, "till", influxql)), { code: "UNAUTHENTICATED" });

  // SQL is the client's default.
  assert.deepEqual(await all(client.query(`${query} ORDER BY time`)), [
    { time: 1700000000123, host: "a", f: 1.5, i: -2, u: 3n, b: true, s: "é" },
    { time: 1700000001000, host: "b", f: 2, i: null, u: null, b: null, s: null },
  ]);
  const [row] = await all(client.queryPoints(`${query} WHERE host = $host`, "till", { params: { host: "a" } }));
  assert.deepEqual([row.getTagNames(), row.getFieldType("i"), row.getFieldType("f")], [["host"], "integer", "float"]);
  assert.deepEqual(await all(client.query(`SELECT count(*) AS n, avg(f) AS f FROM node${n}`)), [{ n: 2n, f: 1.75 }]);
  await Promise.all([client, admin, stranger].map((one) => one.close()));
}
