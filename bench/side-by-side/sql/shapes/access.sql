-- The queries of scenario "access", for TsdbServer and DuckDB.

-- query: top-urls
SELECT url, count(*) AS n FROM access GROUP BY 1 ORDER BY n DESC, url LIMIT 20;
-- query: users
SELECT date_trunc('hour', time) AS hour, count(DISTINCT user_id) AS n FROM access GROUP BY 1;
-- query: search
SELECT host, count(*) AS n FROM access WHERE url LIKE '%/777%' GROUP BY 1;
-- query: trace
SELECT * FROM access WHERE trace = '4bf92f3577b34da6a3ce929d0e0e4736';
-- query: slowest
SELECT time, host, ms, url, user_id, trace FROM access WHERE time >= '2025-12-31T23:00:00' AND time < '2026-01-01' ORDER BY ms DESC, time LIMIT 20;
-- query: errors
SELECT date_trunc('minute', time) AS minute, count(*) AS n FROM access WHERE status >= 500 GROUP BY 1;
-- query: newest
SELECT * FROM access ORDER BY time DESC LIMIT 50;
