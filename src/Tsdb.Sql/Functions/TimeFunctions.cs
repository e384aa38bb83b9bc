using System.Text;
using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Functions;

/// <summary>Functions of timestamps, dates and zones.</summary>
internal static class TimeFunctions
{
    private const long MondayNs = 4 * WallClock.DayNs;
    private const long Year2000Ns = 10_957 * WallClock.DayNs; // a Saturday
    private const int MaxFormatLength = 1024;

    public static readonly ScalarFunction[] All =
    [
        new("now current_timestamp", 0, 0, Now),
        new("current_date today", 0, 0, call => Now(call).To(SqlType.Date)),
        new("date_bin", 2, 3, call => Bin(call, isLocal: false)),
        new("date_bin_gapfill", 2, 3, call => Bin(call, isLocal: false) with { FillsGaps = true }),
        new("date_bin_wallclock", 2, 3, call => Bin(call, isLocal: true)),
        new("date_bin_wallclock_gapfill", 2, 3, call => Bin(call, isLocal: true) with { FillsGaps = true }),
        new("time_bucket", 2, 3, Bucket),
        new("date_trunc datetrunc", 2, 2, Truncate),
        new("date_part datepart extract", 2, 2, DateParts.Bind),
        new("isodow", 1, 1, call => DateParts.Bind(call with { Arguments = [Constant.Of(FieldValue.From("isodow")), call.As(0, SqlType.Timestamp)] })),
        new("date_diff datediff", 3, 3, DateDifference.Bind),
        new("tz", 1, 2, call => InZone(call.As(0, SqlType.Timestamp), call.Count > 1 ? ZonedType(call) : SqlType.Utc)),
        new("to_local_time", 1, 1, call =>
            call.Apply(SqlType.Timestamp, Kernels.OfBits(SqlType.Timestamp, (ns, _) => WallClock.ToLocal(ns, call[0].Type.Zone)), SqlType.Timestamp)),
        new("to_timestamp", 1, int.MaxValue, call => ToTimestamp(call, call.Arguments is [{ Type.Kind: SqlKind.Float64 }] ? WallClock.SecondNs : 1)),
        new("to_timestamp_seconds", 1, int.MaxValue, call => ToTimestamp(call, WallClock.SecondNs)),
        new("to_timestamp_millis", 1, int.MaxValue, call => ToTimestamp(call, 1_000_000)),
        new("to_timestamp_micros", 1, int.MaxValue, call => ToTimestamp(call, 1000)),
        new("to_timestamp_nanos", 1, int.MaxValue, call => ToTimestamp(call, 1)),
        new("from_unixtime", 1, 2, call => call.As(0, SqlType.Int64).To(call.Count > 1 ? ZonedType(call) : SqlType.Timestamp)),
        new("to_unixtime", 1, 1, call => call[0].Type.IsNumber
            ? call[0].To(SqlType.Int64)
            : call.Apply(SqlType.Int64, Kernels.OfBits(SqlType.Int64, (ns, _) => ns / WallClock.SecondNs), SqlType.Timestamp)),
        new("to_date", 1, int.MaxValue, call => (call.Count > 1 ? Parse(call) : call[0]).To(SqlType.Date)),
        new("make_date", 3, 3, call => call.Apply(SqlType.Date, Kernels.OfRows(SqlType.Date, MakeDate), SqlType.Int64)),
        new("to_char date_format", 2, 2, Format),
    ];

    /// <summary>Returns the type of timestamps in the zone that the second argument names.</summary>
    public static SqlType ZonedType(Invocation call) =>
        new(SqlKind.Timestamp, TimeText.ParseZone(call.TextAt(1)) ?? throw new StatementException($"unknown time zone '{call.TextAt(1)}'"));

    /// <summary>Returns the same instant with another zone.</summary>
    public static Call InZone(Expr time, SqlType type) => new("tz", [time], type, Kernels.Copy(type));

    private static Constant Now(Invocation call) => new(FieldValue.From(call.NowNs), SqlType.Utc);

    private static TimeBin Bin(Invocation call, bool isLocal)
    {
        Constant step = call.ConstantAt(0, SqlType.Duration);
        int months = step.Interval?.Months ?? 0;
        long stepNs = step.Value.AsInt64();
        if ((months, stepNs) is not (( > 0, 0) or (0, > 0)))
        {
            throw new StatementException($"the interval of {call.Name} must be greater than zero, and cannot mix months with shorter units"
                + ((months, stepNs) is (0, 0) ? "; in Grafana, set the minimum interval of the data source or panel to 1s" : ""));
        }

        Expr time = call.As(1, SqlType.Timestamp);
        Constant? origin = call.Count > 2 ? call.ConstantAt(2, SqlType.Timestamp) : null;
        long originNs = origin?.Value.AsInt64() ?? 0;
        return new TimeBin(time, isLocal
            ? new Bins(months, stepNs, WallClock.ToLocal(originNs, origin?.Type.Zone), time.Type.Zone)
            : new Bins(months, stepNs, originNs));
    }

    // TimescaleDB's buckets start on Monday, January 3, 2000, or on January 1 for months. The third argument is an origin, an offset or a zone.
    private static TimeBin Bucket(Invocation call)
    {
        Constant step = call.ConstantAt(0, SqlType.Duration);
        Expr origin = new Constant(FieldValue.From(Year2000Ns + (step.Interval?.Months > 0 ? 0 : 2 * WallClock.DayNs)), SqlType.Timestamp);
        if (call.Count > 2 && call[2].Type == SqlType.Text && TimeText.ParseZone(call.TextAt(2)) is { } zone)
        {
            Expr local = InZone(call.As(1, SqlType.Timestamp), new SqlType(SqlKind.Timestamp, zone));
            return Bin(call with { Arguments = [step, local, origin] }, isLocal: true);
        }

        if (call.Count > 2 && call[2].Type == SqlType.Duration)
        {
            long offsetNs = ((Constant)call.ConstantAt(2, SqlType.Duration).To(SqlType.Duration)).Value.AsInt64();
            origin = new Constant(FieldValue.From(checked(((Constant)origin).Value.AsInt64() + offsetNs)), SqlType.Timestamp);
        }
        else if (call.Count > 2)
        {
            origin = call[2];
        }

        return Bin(call with { Arguments = [step, call[1], origin] }, isLocal: false);
    }

    private static TimeBin Truncate(Invocation call)
    {
        Expr time = call.As(1, SqlType.Timestamp);
        return IntervalText.Unit(call.TextAt(0)) is { Months: <= 12 } unit
            ? new TimeBin(time, new Bins(unit.Months, unit.FixedNs, unit.Days == 7 ? MondayNs : 0, time.Type.Zone))
            : throw new StatementException($"the unit '{call.TextAt(0)}' of date_trunc is not supported");
    }

    // The first format that fits a text is used.
    private static Call Parse(Invocation call)
    {
        string[] formats = [.. Enumerable.Range(1, call.Count - 1).Select(call.TextAt)];
        TimeParser[] parsers = Array.ConvertAll(formats, format => new TimeParser(RequireShort(call, format)));
        Kernel kernel = Kernels.OfRows(SqlType.Timestamp, row => Read(Encoding.UTF8.GetString(row.Text(0))));
        return (call with { Name = "parse_time" }).Apply(SqlType.Timestamp, kernel, SqlType.Text);

        long Read(string text) => parsers.Select(parser => parser.TryParse(text)).FirstOrDefault(timeNs => timeNs is not null)
            ?? throw new StatementException($"'{text[..Math.Min(text.Length, 60)]}' is not a time in the format '{string.Join("' or '", formats)}'"
                + (formats.Any(format => format.Contains("%f", StringComparison.Ordinal)) ? ": %f takes 9 digits, and %.f a point with any number" : ""));
    }

    private static string RequireShort(Invocation call, string pattern) => pattern.Length <= MaxFormatLength
        ? pattern
        : throw new StatementException($"the pattern of {call.Name} is longer than the limit of {MaxFormatLength}");

    private static Call ToTimestamp(Invocation call, long unitNs) => call[0].Type.Kind switch
    {
        _ when call.Count > 1 => ToTimestamp(call with { Arguments = [Parse(call)] }, unitNs),
        SqlKind.Float64 => call.Apply(
            SqlType.Timestamp, Kernels.OfBits(SqlType.Timestamp, (bits, _) => Scale(BitConverter.Int64BitsToDouble(bits), unitNs)), SqlType.Float64),
        SqlKind.Int64 or SqlKind.UInt64 => call.Apply(SqlType.Timestamp, Kernels.OfBits(SqlType.Timestamp, (n, _) => checked(n * unitNs)), SqlType.Int64),
        _ => call.Apply(SqlType.Timestamp, Kernels.OfBits(SqlType.Timestamp, (ns, _) => ns - (ns % unitNs)), SqlType.Timestamp),
    };

    private static long Scale(double count, long unitNs) => checked(((long)count * unitNs) + (long)Math.Round(count % 1 * unitNs));

    private static long MakeDate(ArgumentRow row)
    {
        string text = FormattableString.Invariant($"{row[0]:D4}-{row[1]:D2}-{row[2]:D2}");
        return Casts.Convert(FieldValue.From(text), SqlType.Text, SqlType.Date, isTry: false).AsInt64();
    }

    private static Call Format(Invocation call)
    {
        string pattern = RequireShort(call, call.TextAt(1));
        _ = TimeFormat.Apply(pattern, 0, null); // an invalid pattern fails even without rows
        Kernel kernel = Kernels.OfText(row => Encoding.UTF8.GetBytes(TimeFormat.Apply(pattern, row[0], call[0].Type.Zone)));
        return call.Apply(SqlType.Text, kernel, SqlType.Timestamp, SqlType.Text);
    }
}
