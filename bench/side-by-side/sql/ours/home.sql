-- The queries of ../home.sql in TsdbServer's dialect.

-- query: room-day
SELECT * FROM (SELECT date_bin_gapfill(INTERVAL '5 minutes', time) AS time, locf(avg(value)) AS mean
    FROM "degC" WHERE entity_id = 'e2' AND time >= '2025-12-31' AND time < '2026-01-01' GROUP BY 1) WHERE mean IS NOT NULL ORDER BY 1;
-- query: room-year
SELECT date_trunc('day', time) AS time, avg(value) AS mean FROM "degC" WHERE entity_id = 'e2' AND time >= '2025-01-01' GROUP BY 1 ORDER BY 1;
-- query: all-rooms-year
SELECT entity_id, date_bin(INTERVAL '7 days', time) AS time, max(value) AS max FROM "degC" WHERE time >= '2025-01-01' GROUP BY 1, 2 ORDER BY 1, 2;
-- query: daily-energy
SELECT * FROM (SELECT time, reading - lag(reading) OVER (ORDER BY time) AS difference
    FROM (SELECT date_trunc('day', time) AS time, selector_last(value, time)['value'] AS reading
        FROM "kWh" WHERE entity_id = 'e1' AND time >= '2024-12-31' GROUP BY 1)) WHERE difference IS NOT NULL ORDER BY 1;
-- query: last-states
SELECT entity_id, selector_last(state, time)['time'] AS time, selector_last(state, time)['value'] AS last FROM state GROUP BY 1 ORDER BY 1;
-- query: switch-history
SELECT * FROM state WHERE entity_id = 'e4' ORDER BY time DESC LIMIT 10;
-- query: list-rooms
SELECT DISTINCT entity_id AS value FROM "degC" ORDER BY 1;
