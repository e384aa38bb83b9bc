-- The queries of ../ticks.sql in TsdbServer's dialect.

-- query: minute-candles
SELECT date_trunc('minute', time) AS time, selector_first(price, time)['value'] AS first, max(price) AS max, min(price) AS min,
    selector_last(price, time)['value'] AS last, sum(size) AS sum FROM trades WHERE symbol = 'S000' AND time >= '2025-12-31' GROUP BY 1 ORDER BY 1;
-- query: ranges-by-symbol
SELECT symbol, date_trunc('hour', time) AS time, max(price) AS max, min(price) AS min, sum(size) AS sum
FROM trades WHERE time >= '2025-12-31' GROUP BY 1, 2 ORDER BY 1, 2;
-- query: weighted-price
SELECT date_trunc('hour', time) AS time, sum(price * size) / sum(size) AS sum_sum
FROM trades WHERE symbol = 'S001' AND time >= '2025-12-31' GROUP BY 1 ORDER BY 1;
-- query: last-prices
SELECT symbol, selector_last(price, time)['time'] AS time, selector_last(price, time)['value'] AS last FROM trades GROUP BY 1 ORDER BY 1;
-- query: newest-trades
SELECT * FROM trades ORDER BY time DESC LIMIT 100;
-- query: one-second
SELECT * FROM trades WHERE symbol = 'S000' AND time >= '2025-12-31T22:00:00Z' AND time < '2025-12-31T22:00:01Z' ORDER BY time;
-- query: block-trades
SELECT time, price, size FROM trades WHERE size > 100000 AND time >= '2025-12-31' ORDER BY time;
-- query: one-hour
SELECT time, price, size FROM trades WHERE time >= '2025-12-31T22:00:00Z' AND time < '2025-12-31T23:00:00Z' ORDER BY time;
-- query: count
SELECT count(price) AS count FROM trades;
