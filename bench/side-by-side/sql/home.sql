-- The tables of scenario "home", and the queries of home.txt with InfluxQL's column names. The macros are in measure.py.
CREATE TEMP VIEW readings AS SELECT line, time_of(line) AS time, item(line, 'domain') AS domain, item(line, 'entity_id') AS entity_id,
    item(line, 'value')::DOUBLE AS value, string_item(line, 'friendly_name') AS friendly_name FROM lines;
CREATE TABLE degC AS SELECT * EXCLUDE (line) FROM readings WHERE line LIKE 'degC,%';
CREATE TABLE kWh AS SELECT * EXCLUDE (line) FROM readings WHERE line LIKE 'kWh,%';
CREATE TABLE state AS SELECT * EXCLUDE (line), string_item(line, 'state') AS state FROM readings WHERE line LIKE 'state,%';

-- query: room-day
SELECT time, mean FROM range(ago(86400), ago(0), ns(300)) AS windows(time)
ASOF JOIN (SELECT bin(time, 300) AS time, avg(value) AS mean FROM degC WHERE entity_id = 'e2' AND time >= ago(86400) GROUP BY 1) USING (time) ORDER BY 1;
-- query: room-year
SELECT bin(time, 86400) AS time, avg(value) AS mean FROM degC WHERE entity_id = 'e2' AND time >= ago(31536000) GROUP BY 1 ORDER BY 1;
-- query: all-rooms-year
SELECT entity_id, bin(time, 604800) AS time, max(value) AS max FROM degC WHERE time >= ago(31536000) GROUP BY 1, 2 ORDER BY 1, 2;
-- query: daily-energy
SELECT time, reading - lag(reading) OVER (ORDER BY time) AS difference
FROM (SELECT bin(time, 86400) AS time, arg_max(value, time) AS reading FROM kWh WHERE entity_id = 'e1' AND time >= ago(31536000 + 86400) GROUP BY 1)
QUALIFY difference IS NOT NULL ORDER BY 1;
-- query: last-states
SELECT entity_id, max(time) AS time, arg_max(state, time) AS last FROM state GROUP BY 1 ORDER BY 1;
-- query: switch-history
SELECT * FROM state WHERE entity_id = 'e4' ORDER BY time DESC LIMIT 10;
-- query: list-rooms
SELECT DISTINCT entity_id AS value FROM degC ORDER BY 1;
