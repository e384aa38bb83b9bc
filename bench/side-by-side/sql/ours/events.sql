-- The queries of ../events.sql in TsdbServer's dialect.

-- query: latency-p99
-- SQL interpolates, and InfluxQL takes the nearest rank, so the results differ.
SELECT date_bin(INTERVAL '10 minutes', time) AS time, approx_percentile_cont(ms, 0.99) AS percentile
FROM requests WHERE time >= '2025-12-31' GROUP BY 1 ORDER BY 1;
-- query: errors-by-host
SELECT host, date_trunc('hour', time) AS time, count(ms) AS count FROM requests WHERE status >= 500 AND time >= '2025-12-31' GROUP BY 1, 2 ORDER BY 1, 2;
-- query: one-path
SELECT avg(ms) AS mean FROM requests WHERE path = '/api/items/77' AND time >= '2025-12-31';
-- query: newest-events
SELECT * FROM requests ORDER BY time DESC LIMIT 50;
-- query: slowest
SELECT time, ms AS top, path FROM requests WHERE time >= '2025-12-31T22:00:00Z' AND time < '2025-12-31T23:00:00Z' ORDER BY ms DESC LIMIT 10;
-- query: distinct-paths
SELECT count(DISTINCT path) AS count FROM requests WHERE time >= '2025-12-31T22:00:00Z' AND time < '2025-12-31T23:00:00Z';
