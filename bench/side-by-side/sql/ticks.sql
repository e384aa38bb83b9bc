-- The table of scenario "ticks", and the queries of ticks.txt with InfluxQL's column names. The macros are in measure.py.
CREATE TABLE trades AS SELECT time_of(line) AS time, item(line, 'side') AS side, item(line, 'symbol') AS symbol, item(line, 'price')::DOUBLE AS price,
    integer_item(line, 'size') AS size, integer_item(line, 'id') AS id FROM lines;

-- query: minute-candles
SELECT bin(time, 60) AS time, arg_min(price, time) AS first, max(price) AS max, min(price) AS min, arg_max(price, time) AS last, sum(size) AS sum
FROM trades WHERE symbol = 'S000' AND time >= ago(86400) GROUP BY 1 ORDER BY 1;
-- query: ranges-by-symbol
SELECT symbol, bin(time, 3600) AS time, max(price) AS max, min(price) AS min, sum(size) AS sum FROM trades WHERE time >= ago(86400) GROUP BY 1, 2 ORDER BY 1, 2;
-- query: weighted-price
SELECT bin(time, 3600) AS time, sum(price * size) / sum(size) AS sum_sum FROM trades WHERE symbol = 'S001' AND time >= ago(86400) GROUP BY 1 ORDER BY 1;
-- query: last-prices
SELECT symbol, max(time) AS time, arg_max(price, time) AS last FROM trades GROUP BY 1 ORDER BY 1;
-- query: newest-trades
SELECT * FROM trades ORDER BY time DESC LIMIT 100;
-- query: one-second
SELECT * FROM trades WHERE symbol = 'S000' AND time >= ago(7200) AND time < ago(7199) ORDER BY time;
-- query: block-trades
SELECT time, price, size FROM trades WHERE size > 100000 AND time >= ago(86400) ORDER BY time;
-- query: one-hour
SELECT time, price, size FROM trades WHERE time >= ago(7200) AND time < ago(3600) ORDER BY time;
-- query: count
SELECT count(price) AS count FROM trades;
