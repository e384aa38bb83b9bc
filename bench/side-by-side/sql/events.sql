-- The table of scenario "events", and the queries of events.txt with InfluxQL's column names. The macros are in measure.py.
CREATE TABLE requests AS SELECT time_of(line) AS time, item(line, 'host') AS host, item(line, 'method') AS method, item(line, 'ms')::DOUBLE AS ms,
    integer_item(line, 'status') AS status, string_item(line, 'path') AS path, string_item(line, 'trace') AS trace FROM lines;

-- query: latency-p99
-- DuckDB rounds the rank up, and InfluxQL to the nearest, so the results differ.
SELECT bin(time, 600) AS time, quantile_disc(ms, 0.99) AS percentile FROM requests WHERE time >= ago(86400) GROUP BY 1 ORDER BY 1;
-- query: errors-by-host
SELECT host, bin(time, 3600) AS time, count(ms) AS count FROM requests WHERE status >= 500 AND time >= ago(86400) GROUP BY 1, 2 ORDER BY 1, 2;
-- query: one-path
SELECT avg(ms) AS mean FROM requests WHERE path = '/api/items/77' AND time >= ago(86400);
-- query: newest-events
SELECT * FROM requests ORDER BY time DESC LIMIT 50;
-- query: slowest
SELECT time, ms AS top, path FROM requests WHERE time >= ago(7200) AND time < ago(3600) ORDER BY ms DESC LIMIT 10;
-- query: distinct-paths
SELECT count(DISTINCT path) AS count FROM requests WHERE time >= ago(7200) AND time < ago(3600);
