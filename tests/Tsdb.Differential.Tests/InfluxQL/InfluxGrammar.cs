namespace Tsdb.Differential.Tests.InfluxQL;

/// <summary>The productions of random InfluxQL statements. They avoid the defects of InfluxDB 1.6 that tests/reference/projects.md lists.</summary>
/// <remarks>
/// <c>{name}</c> is a random production of a rule, and <c>{Name}</c> is the same one throughout a statement. In <c>{name:other}</c>, each <c>@</c> stands for
/// <c>{other}</c>. A rule "of days" replaces its namesake in statements over <c>power</c>. <c>{from}</c> and <c>{to}</c> are times, and <c>{aligned}</c> is
/// the start of a <c>{step}</c>. Repeating a production makes it more frequent.
/// </remarks>
internal static class InfluxGrammar
{
    /// <summary>The productions of each rule.</summary>
    public static readonly Dictionary<string, string[]> Rules = new()
    {
        ["statement"] = ["{raw}", "{aggregation}", "{windows}", "{selection}", "{transformation}", "{subquery}", "{other}"],
        ["other"] = ["{show}", "{show}", "{show}", "{invalid}", "{wide}", "{aggregation}; {show}"],

        // What depends on the order of points is asked of {ordered} sources, or of each series.
        ["raw"] =
        [
            "SELECT {columns} FROM {source} {where} {groups} {order} {tz}",
            "SELECT {columns} FROM {ordered} {where} {groups} {order} {limit} {tz}",
            "SELECT {columns} FROM {single} {where} GROUP BY * {order} {limit}",
            "SELECT {math:number} {alias}, {math:number} FROM {source} {where} {groups}",
        ],
        ["aggregation"] =
        [
            "SELECT {calls:aggregate} FROM {source} {where} {groups} {order} {tz}",
            "SELECT {calls:call} FROM {ordered} {where} {groups} {order}",
            "SELECT {calls:call} FROM {single} {where} GROUP BY *",
            "SELECT {calls:call}, count(f) FROM {single} {tagwhere} GROUP BY * {slimit}",
            "SELECT {expanding}({wildcard}) {alias} FROM {ordered} {where} {groups}",
            "SELECT integral({float}{unit}) FROM {one} {where}",
        ],
        ["windows"] =
        [
            "SELECT {calls:aggregate} FROM {source} WHERE {range} {and} GROUP BY time({interval}){tags} {fill} {order} {limit} {tz}",
            "SELECT {calls:aggregate} FROM {source} WHERE {range} {and} GROUP BY time({interval}, {offset}){tags} {fill} {order} {limit}",
            "SELECT {calls:call} FROM {ordered} WHERE {range} {and} GROUP BY time({interval}){tags} {fill} {order} {limit} {tz}",
            "SELECT {calls:call} FROM {single} WHERE {range} {and} GROUP BY time({interval}), * {fill} {tz}",
            "SELECT {expanding}({wildcard}) FROM {ordered} WHERE {range} GROUP BY time({interval}){tags} {gaps} {tz}",
            "SELECT {end}({text}), count({field}) FROM {ordered} WHERE {range} {and} GROUP BY time({interval}){tags} {gaps} {order}",
            "{unusual}",
        ],
        ["unusual"] =
        [
            "SELECT {aggregate} FROM {source} WHERE time < {to} {and} GROUP BY time({interval}){tags} {fill} {limit} {tz}",
            "SELECT {aggregate} FROM {source} WHERE time > {from} {and} GROUP BY time(6h){tags} fill(none) {tz}",
            "SELECT integral({float}{unit}) FROM {one} WHERE {range} {and} GROUP BY time({interval}) {fill}",
        ],
        ["selection"] =
        [
            "SELECT {selector} FROM {ordered} {where} {groups} {order} {tz}",
            "SELECT {selector}, {extra} FROM {ordered} {where} {groups}",
            "SELECT {selector}, {extra} FROM {ordered} WHERE {range} {and} GROUP BY time({interval}){tags} {gaps} {order}",
            "SELECT {end}({field}) {alias} FROM {single} {where} GROUP BY * {order}",
            "SELECT {extreme} FROM {ordered} {where} {groups}",
            "SELECT {extreme} FROM {ordered} WHERE {range} {and} GROUP BY time({interval}){tags} {fill} {tz}",
            "SELECT {distinct} FROM {one} {where} {groups} {limit}",
            "SELECT {distinct} FROM {one} WHERE {range} {and} GROUP BY time({interval}){tags} {fill}",
        ],
        ["transformation"] =
        [
            "SELECT {scaled:change} {alias} FROM {ordered} {where} {groups} {order} {limit}",
            "SELECT {change}, {change} FROM {single} {where} GROUP BY * {tz}",
            "SELECT {scaled:trend} {alias} FROM {ordered} WHERE {range} {and} GROUP BY time({interval}){tags} {fill} {order} {limit} {tz}",
            "SELECT {transform:aggregate}, {aggregate} FROM {source} WHERE {range} {and} GROUP BY time({interval}){tags} {fill}",
            "SELECT {transform:aggregate} FROM {single} WHERE {range} GROUP BY time({interval}, {offset}){tags} {fill}",
        ],
        ["subquery"] =
        [
            "SELECT {math:v} FROM (SELECT {math:float} AS v FROM {ordered} {where}) {outerwhere} {groups} {order} {limit}",
            "SELECT * FROM (SELECT {aggregate} AS v, {call} AS w FROM {ordered} {where} {Groups}) {Groups}",
            "SELECT {outer}, {outer} FROM (SELECT {call} AS v FROM {ordered} {where} GROUP BY {tag}) {outerwhere}",
            "SELECT {outer} FROM (SELECT {number} AS v FROM {source} {where}) WHERE {range} GROUP BY time({interval}){tags} {fill} {order}",
            "SELECT {outer} FROM (SELECT {inner} AS v FROM {one} GROUP BY time({step}){tags}) WHERE {steps} {groups}",
            "SELECT {outer} FROM (SELECT {inner} AS v FROM {one} GROUP BY time({step}) {fill}) WHERE {steps}",
            "SELECT {outer} FROM (SELECT {inner} AS v FROM {one} WHERE {steps} {and} GROUP BY time({step}){Tags} {fill}) "
                + "WHERE {steps} GROUP BY time({interval}){Tags} {fill}",
            "SELECT {outer} FROM (SELECT {call} AS v FROM {one}) WHERE {steps} GROUP BY time({step}){tags} {fill} {order}",
            "SELECT {transform:v} FROM (SELECT {call} AS v FROM {one} WHERE {steps} GROUP BY time({step}){Tags} {fill}) {outerwhere} GROUP BY absent{Tags}",
            "SELECT {outer} FROM (SELECT v * 2 AS v FROM (SELECT {inner} AS v FROM {one} GROUP BY time({step}){tags})) WHERE {steps}",
            "SELECT {outer} FROM (SELECT {float} AS v FROM {One} {where}), (SELECT {float} AS v FROM {One} {where}) {groups}",
            "SELECT {end}(v), host FROM (SELECT {number} AS v, host FROM {one} {where} {limit})",
        ],
        ["wide"] =
        [
            "SELECT * FROM wide {order} {limit}", "SELECT {end}(n), min(n), max(n), sum(n) FROM wide {groups}", "SELECT difference(n) FROM wide GROUP BY *",
            "SELECT n - 1 FROM wide WHERE n > 9007199254740992",
        ],

        ["source"] = ["cpu", "\"autogen\".\"cpu\"", "random..cpu", "events", "cpu, events", "/^(cpu|mixed)$/", "cpu, absent"],
        ["source of days"] = ["power", "/pow/"],
        ["single"] = ["cpu", "events"],
        ["single of days"] = ["power"],
        ["ordered"] = ["events", "events", "events", "mixed, events"],
        ["ordered of days"] = ["power"],
        ["one"] = ["events"],
        ["one of days"] = ["power"],

        ["float"] = ["f", "\"g\"", "f::field"],
        ["number"] = ["f", "g", "n", "c", "{float}", "{cast}"],
        ["cast"] = ["n::float", "f::integer", "c::integer", "g::float"],
        ["text"] = ["s", "b"],
        ["field"] = ["{number}", "{number}", "{text}"],
        ["tag"] = ["host", "region", "\"rack\"", "host::tag"],
        ["wildcard"] = ["*", "/^[fn]/", "/c|s/"],
        ["columns"] =
        [
            "*", "{field}", "{field} {alias}, {field}, {tag}", "{wildcard}", "*::field", "/g/, {field}", "time, {field}, absent", "s::string, b::boolean, n",
            "{field}, s::float", "c & 6, c | 9, c ^ 5 + 1",
        ],
        ["extra"] = ["{tag}", "{field}", "{field}, {tag}", "*"],
        ["alias"] = ["", "AS x", "AS \"a b\""],
        ["constant"] = ["2", "0.5", "-3", "100", "0"],
        ["math"] = ["@", "@ + {constant}", "@ * {constant}", "{constant} - @", "@ / @", "@ / {constant}", "-@", "(@ + @) * 2", "@ - @ * 2", "{function:@}"],
        ["function"] =
        [
            "abs(@ * 1.5)", "round(@)", "floor(@ / 7)", "ceil(@ / 7)", "sqrt(@)", "pow(@, 2)", "exp(@ / 100000)", "ln(@ + 0.0123)", "log2(@ + 0.0123)",
            "log10(@ + 0.0123)", "log(@ + 0.0123, 3)", "sin(@)", "cos(@)", "tan(@ / 9)", "asin(@ / 50)", "acos(@ / 50)", "atan(@)", "atan2(@, 2)", "@ % 7",
        ],
        ["scaled"] = ["@", "@", "@ * 8 / 10"],

        ["calls"] = ["@", "@ {alias}", "@, @", "@ {alias}, @, @", "{math:@}"],
        ["aggregate"] =
        [
            "mean({number})", "sum({number})", "count({field})", "min({number})", "max({number})", "median({number})", "spread({number})", "stddev({number})",
            "count(distinct({field}))",
        ],
        ["call"] = ["{aggregate}", "first({number})", "last({number})", "mode(f)", "percentile(f, {percent})"],
        ["expanding"] = ["count", "mean", "sum", "max", "first", "last", "median"],
        ["end"] = ["first", "last"],
        ["percent"] = ["50", "95", "75", "99.9", "100"],
        ["selector"] = ["min({number})", "max({number})", "first({field})", "last({field})", "percentile(f, {percent})"],
        ["extreme"] = ["top({number}, 3)", "bottom({number}, 2) {alias}", "top({number}, host, 2)", "bottom(f, host, region, 4)", "top({number}, 2), {extra}"],
        ["distinct"] = ["distinct({field})", "DISTINCT s", "distinct(n) {alias}"],
        ["unit"] = ["", ", 1s", ", 1m", ", 1h"],
        ["transform"] =
        [
            "derivative(@{unit})", "non_negative_derivative(@{unit})", "difference(@)", "non_negative_difference(@)", "cumulative_sum(@)",
            "moving_average(@, 2)", "moving_average(@, 4)", "elapsed(@{unit})",
        ],
        ["change"] = ["{transform:number}"],
        ["trend"] = ["{transform:call}"],
        ["v"] = ["v"],
        ["inner"] = ["{call}", "{call}", "{trend}"],
        ["outer"] = ["sum(v)", "mean(v)", "count(v)", "max(v) - min(v)", "median(v)", "spread(v)"],

        ["where"] = ["", "WHERE {range}", "WHERE {condition}", "WHERE {range} AND {condition}", "WHERE {condition} AND {bound}"],
        ["outerwhere"] = ["", "", "WHERE v > 3", "WHERE v <= 20 AND v != 0"],
        ["and"] = ["", "", "AND {comparison}", "AND ({condition})"],
        ["range"] = ["time >= {from} AND time <= {to}", "time >= {from} AND time < {to}", "time > {from} and {to} > time"],
        ["steps"] = ["time >= {Aligned} AND time < {To}"],
        ["bound"] = ["time > {from}", "time <= {to}", "time < now() - 1h"],
        ["condition"] =
            ["{comparison}", "{comparison} AND {comparison}", "({comparison} OR {comparison})", "({comparison} OR {comparison} AND {comparison})"],
        ["comparison"] = ["{tagtest}", "{tagtest}", "{fieldtest}"],
        ["tagtest"] =
        [
            "host = 'a'", "host != 'b'", "\"region\"::tag = 'eu'", "region <> 'us'", "rack = ''", "region != ''", "host =~ /^(a|web-1)$/", "host =~ /web/",
            "host !~ /^w/", "region =~ /(?i)EU|^$/", "rack !~ /\\d/", "host =~ /.*/", "absent = ''", "(host = 'a' OR host = 'b')",
        ],
        ["fieldtest"] =
        [
            "f > 30", "f <= 62.5", "g = 1", "g != 0.25", "n >= 2", "4 > n", "c < 100.5", "f > n", "c % 2 = 0", "f + g * 2 > 20", "s = 'ok'", "s != 'warn'",
            "s =~ /r/", "s !~ /^o/", "b = true", "b != true", "(s = 1 OR f < 50)",
        ],

        ["groups"] = ["", "", "GROUP BY {tag}", "GROUP BY region, host", "GROUP BY *", "GROUP BY /^r/"],
        ["tags"] = ["", "", ", {tag}", ", region, host", ", *"],
        ["interval"] = ["10s", "30s", "37s", "1m", "2m30s", "5m", "7500ms"],
        ["interval of days"] = ["1d", "1d", "2d", "1w", "12h", "6h", "3h"],
        ["step"] = ["20s", "1m", "2m"],
        ["step of days"] = ["1d", "12h"],
        ["offset"] = ["7s", "-15s", "90s", "5h"],
        ["gaps"] = ["", "fill(null)", "fill(none)", "fill(previous)"],
        ["fill"] = ["", "{gaps}", "{gaps}", "fill(linear)", "fill(0)", "fill(-2.5)"],
        ["order"] = ["", "", "{direction}"],
        ["direction"] = ["ORDER BY time DESC", "ORDER BY time DESC", "ORDER BY time ASC"],
        ["limit"] = ["", "", "{rows}"],
        ["rows"] = ["LIMIT 1", "LIMIT 7", "LIMIT 5 OFFSET 3", "LIMIT 0"],
        ["slimit"] = ["", "SLIMIT 2", "SLIMIT 2 SOFFSET 1"],
        ["tz"] = ["", "", "", "{zone}"],
        ["tz of days"] = ["", "{zone}", "{zone}", "tz('Europe/Berlin')"],
        ["zone"] = ["tz('Europe/Berlin')", "tz('America/New_York')", "tz('Australia/Sydney')", "tz('Asia/Kolkata')", "tz('UTC')"],

        ["show"] =
        [
            "SHOW MEASUREMENTS {with} {tagwhere} {limit}", "SHOW TAG KEYS {of} {tagwhere}", "SHOW TAG VALUES {of} WITH KEY {keys} {tagwhere} {limit}",
            "SHOW FIELD KEYS {of}", "SHOW SERIES {of} {tagwhere}", "SHOW {counted}", "SHOW {catalog}",
        ],
        ["counted"] =
        [
            "SERIES EXACT CARDINALITY {of}", "MEASUREMENT EXACT CARDINALITY", "TAG KEY EXACT CARDINALITY {of}", "FIELD KEY EXACT CARDINALITY {of}",
            "TAG VALUES EXACT CARDINALITY {of} WITH KEY = host",
        ],
        ["catalog"] = ["RETENTION POLICIES", "RETENTION POLICIES ON random", "MEASUREMENTS ON random"],
        ["with"] = ["", "WITH MEASUREMENT =~ /(?i)E/", "WITH MEASUREMENT = cpu"],
        ["of"] = ["", "FROM {source}"],
        ["keys"] = ["= host", "= \"rack\"", "IN (region, host)", "=~ /^r/", "!= host"],
        ["tagwhere"] = ["", "WHERE {tagtest}", "WHERE {tagtest} AND {tagtest}", "WHERE {tagtest} OR {tagtest}"],
        ["invalid"] =
        [
            "SELECT {call}, {call} {where}", "SELECT {field} FROM {single} WHERE ({comparison}", "SELECT {field} FROM {single} LIMIT 1 WHERE {comparison}",
            "SELECT {number} > 1 FROM {single}", "SELECT {call} FROM {single} WHERE {range} GROUP BY time({interval}) fill(next)", "SELECT time FROM {single}",
            "SELECT {field} FROM {single} WHERE {range} GROUP BY time({interval})", "SELECT mean({number}), {extra} FROM {single}",
            "SELECT {misused} FROM {single}", "SELECT {misused} FROM {single}", "SELECT {change} FROM {single} WHERE {range} GROUP BY time({interval})",
        ],
        ["misused"] = ["sum({text})", "mean({call})", "top({number})", "{trend}", "moving_average({number}, 1)", "{extreme}, {call}", "average({number})"],
    };
}
