using System.Globalization;

namespace Tsdb.Testing.Samples;

/// <summary>A random table with resets, dips, words and gaps around a clock change, a query with the aggregates of spans, and its result by a model.</summary>
/// <remarks>
/// The model lists the spans of all rows, whatever the range. It divides the range into slots of half an hour, none of which crosses the edge of a bin, and
/// adds up each span's share of each slot.
/// </remarks>
public sealed class SpanTable
{
    private const long SlotSeconds = 1800;
    private const long DaySeconds = 86_400;
    private const string Word = "\"unavailable\"";

    private static readonly TimeZoneInfo Berlin = TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin");

    private readonly List<Row> _rows = [];
    private readonly string _name;
    private readonly Binning _binning;
    private readonly string[] _keys;
    private readonly (long? Start, long? End) _range;
    private readonly long _middle; // of the range
    private readonly long? _limitSeconds;
    private readonly bool _fillsGaps;
    private readonly bool _hasRowAtEnd; // and none at the start
    private readonly bool _hasCondition; // which only counters take
    private readonly bool _skipsLevels;
    private readonly bool _countsRows;

    /// <summary>Creates the table of a seed, which is part of its name.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="drawsNow">True if the caller sets the query's clock to <see cref="NowSeconds"/>. Otherwise all rows must be in its past.</param>
    public SpanTable(int seed, bool drawsNow = false)
    {
        var random = new Random(seed);
        long start = new DateTimeOffset(random.Next(2) == 0 ? new DateTime(2025, 3, 28) : new DateTime(2025, 10, 24), TimeSpan.Zero).ToUnixTimeSeconds();
        foreach (int device in Enumerable.Range(0, random.Next(1, 7)))
        {
            AddDevice(random, device, start);
        }

        _rows.Add(new Row("first", "s0", start - 1, Level: "1", Counter: "1i")); // so that every column exists
        _name = $"spans{seed}";
        _binning = (Binning)random.Next(5);
        _keys = random.GetItems<string[]>([[], ["site"], ["device"], ["device", "site"]], 1)[0];
        long[] bounds = [.. Enumerable.Range(0, 3).Select(_ => random.Next(2) == 0 ? random.GetItems([.. _rows], 1)[0].Second : Draw(random, start)).Order()];
        (_range, _middle) = ((random.Next(6) == 0 ? null : bounds[0], random.Next(6) == 0 ? null : bounds[2]), bounds[1]);
        _limitSeconds = random.Next(3) == 0 ? random.GetItems<long>([1800, 5 * 3600, 3 * DaySeconds], 1)[0] : null;
        _fillsGaps = _binning != Binning.None && _range is (not null, not null) && random.Next(2) == 0;
        (_hasRowAtEnd, _hasCondition, _skipsLevels, _countsRows) = (random.Next(3) == 0, random.Next(5) == 0, random.Next(4) == 0, random.Next(2) == 0);
        NowSeconds = drawsNow && random.Next(2) == 0 ? Draw(random, start) : start + (365 * DaySeconds);
    }

    private enum Binning
    {
        None,
        Hour,
        NinetyMinutes,
        LocalSixHours,
        LocalDay,
    }

    /// <summary>The present of the query.</summary>
    public long NowSeconds { get; }

    /// <summary>The rows as line protocol, by device and time.</summary>
    public IEnumerable<string> Lines => _rows.Select(row =>
        $"{_name},device={row.Device}{(row.Site is null ? "" : $",site={row.Site}")} other={row.Second % 7}i" +
        $"{(row.Level is null ? "" : $",level={row.Level}")}{(row.Counter is null ? "" : $",counter={row.Counter}")} {row.Second}000000000");

    /// <summary>A query whose first column is the key of a group as text, and whose others are floats.</summary>
    public string Query
    {
        get
        {
            string suffix = _fillsGaps ? "_gapfill" : "";
            string? bin = _binning switch
            {
                Binning.None => null,
                Binning.Hour => $"date_bin{suffix}(INTERVAL '1 hour', time)",
                Binning.NinetyMinutes => $"date_bin{suffix}(INTERVAL '90 minutes', time)",
                _ => $"date_bin_wallclock{suffix}(INTERVAL '{(_binning == Binning.LocalDay ? "1 day" : "6 hours")}', tz(time, 'Europe/Berlin'))",
            };
            string[] keys = bin is null ? _keys : [.. _keys, bin];
            string key = $"concat('key'{string.Concat(keys.Select(own => $", ' ', {(own == bin ? $"to_unixtime({bin})" : own)}"))})";
            return $"SELECT {key} AS k, {Aggregates}, count({(_countsRows ? "*" : "level")})::double AS g FROM {_name}{WhereOf(_range)}" +
                (keys is [] ? "" : $" GROUP BY {string.Join(", ", keys)}");
        }
    }

    /// <summary>A query for one number: by how much two parts of the range miss its sums. It is 0 within rounding.</summary>
    public string ImbalanceQuery
    {
        get
        {
            (long? start, long? end) = (_range.Start ?? 0, _range.End);
            return "SELECT abs(coalesce(sum(s * c), 0)) + abs(coalesce(sum(s * d), 0)) + abs(coalesce(sum(s * e), 0)) AS x " +
                $"FROM ({PartOf(1, start, _middle)} UNION ALL {PartOf(1, _middle, end)} UNION ALL {PartOf(-1, start, end)})";

            string PartOf(int sign, long? from, long? to) => $"SELECT {sign} AS s, {Aggregates} FROM {_name}{WhereOf((from, to))}";
        }
    }

    private string Aggregates
    {
        get
        {
            string level = _skipsLevels ? "CASE WHEN other > 1 THEN level END" : "level";
            string limit = _limitSeconds is null ? "" : $", INTERVAL '{_limitSeconds} seconds'";
            string levels = _hasCondition
                ? "NULL::double AS a, NULL::double AS b, NULL::double AS c, NULL::double AS d"
                : $"time_weighted_avg({level}{limit}) AS a, time_weighted_avg({level}, 'linear'{limit}) AS b, " +
                    $"integral({level}, INTERVAL '1 hour'{limit}) AS c, integral({level}, INTERVAL '1 minute', 'linear'{limit}) AS d";
            return $"{levels}, increase(counter{limit}) AS e, increase(counter / 2.0{limit}) AS f";
        }
    }

    /// <summary>Describes how the rows of a result differ from the model's; null if they are equal within rounding.</summary>
    public string? DifferenceFrom(IEnumerable<(string Key, double?[] Values)> result)
    {
        Dictionary<string, double?[]> expected = Model();
        double?[] empty = [null, null, null, null, null, null, 0];
        foreach ((string key, double?[] values) in result)
        {
            bool mayBeEmpty = _fillsGaps || key == "key";
            if ((!expected.Remove(key, out double?[]? own) && !mayBeEmpty) || !(own ?? empty).Zip(values, AreClose).All(isClose => isClose))
            {
                return $"{key}: expected [{string.Join(", ", own ?? [])}], got [{string.Join(", ", values)}]\n{Query}";
            }
        }

        return expected.Count == 0 ? null : $"{expected.Keys.First()} is missing\n{Query}";

        static bool AreClose(double? left, double? right) => left == right || Math.Abs((left - right) ?? 1) < 1e-6;
    }

    private static long Draw(Random random, long start) => start + random.NextInt64(-DaySeconds, 5 * DaySeconds);

    private static double? NumberOf(string? cell) => cell is null or Word ? null : double.Parse(cell.TrimEnd('i'), CultureInfo.InvariantCulture);

    // Some devices end early or start late, and some have a row many weeks from the others.
    private void AddDevice(Random random, int device, long start)
    {
        (long counter, int step, int wordsInTen) = (random.Next(1000), random.GetItems<int>([1, 600, 1800], 1)[0], random.Next(2) * 2);
        (long first, long length) = (Draw(random, start) - DaySeconds, random.NextInt64(1, 5 * DaySeconds));
        IEnumerable<long> seconds = Enumerable.Range(0, random.Next(1, random.Next(2) == 0 ? 5 : 40))
            .Select(_ => (first + (random.Next(30) == 0 ? random.Next(-40, 40) * DaySeconds : random.NextInt64(length))) / step * step);
        foreach (long second in seconds.Distinct().Order())
        {
            counter = random.Next(8) switch { 0 => random.Next(5), 1 => counter - random.NextInt64((counter / 6) + 1), _ => counter + random.Next(50) };
            string? level = Cell((random.Next(-200, 200) / 4.0).ToString(CultureInfo.InvariantCulture));
            _rows.Add(new Row($"d{device}", device % 3 == 2 ? null : $"s{device % 2}", second, level, Cell($"{(random.Next(6) == 0 ? 0 : counter)}i")));
        }

        string? Cell(string number) => random.Next(5) == 0 ? null : random.Next(10) < wordsInTen ? Word : number;
    }

    private string WhereOf((long? Start, long? End) range)
    {
        string?[] conditions =
        [
            range.Start is null ? null : $"time {(_hasRowAtEnd ? ">" : ">=")} to_timestamp_seconds({range.Start})",
            range.End is null ? null : $"time {(_hasRowAtEnd ? "<=" : "<")} to_timestamp_seconds({range.End})",
            _hasCondition ? "other > 1" : null,
        ];
        return string.Join(" AND ", conditions.OfType<string>()) is { Length: > 0 } all ? $" WHERE {all}" : "";
    }

    private Dictionary<string, double?[]> Model()
    {
        Row[] rows = [.. _rows.Where(row => !_hasCondition || row.Second % 7 > 1)];
        IEnumerable<Row> withLevel = rows.Where(row => !_hasCondition && row.Level is not null && (row.Level is Word || !_skipsLevels || row.Second % 7 > 1));
        IEnumerable<Row> withCounter = rows.Where(row => NumberOf(row.Counter) is not null);
        ILookup<string, Share> levels = SharesOf(withLevel, row => NumberOf(row.Level), isCounter: false).ToLookup(share => share.Key);
        ILookup<string, Share> counters = SharesOf(withCounter, row => NumberOf(row.Counter), isCounter: true).ToLookup(share => share.Key);
        int shift = _hasRowAtEnd ? 1 : 0;
        ILookup<string, Row> groups =
            rows.Where(row => !(row.Second - shift < _range.Start || row.Second - shift >= _range.End)).ToLookup(row => KeyOf(row, row.Second));
        return groups.Select(group => group.Key).Union(levels.Concat(counters).Select(shares => shares.Key)).ToDictionary(key => key, key =>
        {
            double? seconds = Sum(levels[key], share => share.Seconds);
            (double? held, double? linear) = (Sum(levels[key], share => share.Held), Sum(levels[key], share => share.Linear));
            double? increase = Sum(counters[key], share => share.Increase);
            int count = groups[key].Count(row => _countsRows || row.Level is not null);
            return new[] { held / seconds, linear / seconds, held / 3600, linear / 60, increase, increase / 2, count };
        });

        static double? Sum(IEnumerable<Share> shares, Func<Share, double> amount) => shares.Any() ? shares.Sum(amount) : null;
    }

    private IEnumerable<Share> SharesOf(IEnumerable<Row> rows, Func<Row, double?> valueOf, bool isCounter)
    {
        foreach ((Row row, long end, double first, double last) in rows.GroupBy(row => row.Device).SelectMany(own => SpansOf([.. own], valueOf, isCounter)))
        {
            double length = end - row.Second;
            for (long from = Math.Max(row.Second, _range.Start ?? 0), to; from < Math.Min(end, _range.End ?? end); from = to)
            {
                to = Math.Min(Math.Min(end, _range.End ?? end), ((from / SlotSeconds) + 1) * SlotSeconds);
                double middle = first + ((last - first) * (((from + to) / 2.0) - row.Second) / length);
                double increase = last * 10 < first * 9 ? last : last - first;
                yield return new Share(KeyOf(row, from), to - from, first * (to - from), middle * (to - from), increase * (to - from) / length);
            }
        }
    }

    private IEnumerable<(Row Start, long End, double First, double Last)> SpansOf(List<Row> rows, Func<Row, double?> valueOf, bool isCounter)
    {
        for (int i = 1; isCounter && i + 1 < rows.Count; i++)
        {
            (double? earlier, double? low, double? later) = (valueOf(rows[i - 1]), valueOf(rows[i]), valueOf(rows[i + 1]));
            if (low * 10 < earlier * 9 && later * 100 >= earlier * 99 && later * 10 <= earlier * 11)
            {
                rows.RemoveAt(i);
            }
        }

        foreach ((Row row, Row? next) in rows.Zip(rows.Skip(1).Append<Row?>(null)))
        {
            if (valueOf(row) is not { } value)
            {
                continue;
            }

            long heldUntil = row.Second + (_limitSeconds ?? DaySeconds);
            yield return next is null ? (row, _range is (null, null) ? row.Second : Math.Min(heldUntil, NowSeconds), value, value)
                : next.Second - row.Second > _limitSeconds ? (row, heldUntil, value, value)
                : (row, next.Second, value, valueOf(next) ?? value);
        }
    }

    private string KeyOf(Row row, long second)
    {
        DateTime local = TimeZoneInfo.ConvertTime(DateTimeOffset.FromUnixTimeSeconds(second), Berlin).DateTime;
        DateTime localStart = local.Date.AddHours(_binning == Binning.LocalDay ? 0 : local.Hour / 6 * 6);
        string bin = _binning switch
        {
            Binning.None => "",
            Binning.Hour => $" {second / 3600 * 3600}",
            Binning.NinetyMinutes => $" {second / 5400 * 5400}",
            _ => $" {new DateTimeOffset(localStart, Berlin.GetUtcOffset(localStart)).ToUnixTimeSeconds()}",
        };
        return $"key{string.Concat(_keys.Select(key => $" {(key == "site" ? row.Site : row.Device)}"))}{bin}";
    }

    /// <summary>A row, with its fields as in a line.</summary>
    private sealed record Row(string Device, string? Site, long Second, string? Level, string? Counter);

    private sealed record Share(string Key, double Seconds, double Held, double Linear, double Increase);
}
