using Tsdb.Import.Csv;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.Importing;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>Finds the columns that make up the time of a row.</summary>
internal static class TimeColumns
{
    private static readonly (string Key, string Pattern)[] Parts =
        [("year", "yyyy"), ("month", "M"), ("day", "d"), ("hour", "H"), ("minute", "m"), ("second", "s")];

    /// <summary>Returns the candidates, each a list of columns to join. Those that need no zone come first.</summary>
    /// <param name="columns">The columns without a stated role.</param>
    /// <param name="needsName">Whether the table may have no time, so that a date alone, such as that of a calibration, is no evidence.</param>
    /// <param name="isNamed">Returns true for a column whose name is evidence then.</param>
    /// <param name="hasZone">Whether the user has stated the zone of local times.</param>
    public static List<ColumnSample[]> Find(List<ColumnSample> columns, bool needsName, Predicate<ColumnSample> isNamed, bool hasZone)
    {
        columns = columns.FindAll(column => !ColumnNames.IsOtherTime(column.Key));
        List<ColumnSample> clocks = columns.FindAll(column => column.Shape == TimeShape.Clock);
        clocks = Prefer(clocks, clock => ColumnNames.IsTime(clock.Key));
        var found = new List<ColumnSample[]>();
        foreach ((int index, ColumnSample column) in columns.Index().Where(column => IsEvident(column.Item)))
        {
            if (column.Shape == TimeShape.Date && clocks.Count > 0)
            {
                // A time of day with another name and place, such as that of sunrise, may be a value.
                ColumnSample clock = clocks.Find(one => one == columns.ElementAtOrDefault(index + 1)) ?? clocks[0];
                found.Add([column, clock]);
                if (!ColumnNames.SuggestsTime(clock.Key) && (clocks.Count > 1 || clock != columns.ElementAtOrDefault(index + 1)))
                {
                    found.Add([column]);
                }
            }
            else if (column.Shape is TimeShape.Date or TimeShape.DateAndTime || (column.Shape == TimeShape.Epoch && ColumnNames.SuggestsTime(column.Key)))
            {
                // The hour may be a number in a column of its own, which then needs a format.
                ColumnSample? hour = column.Shape == TimeShape.Date ? columns.Find(other => other != column && other.Key is "hour" or "time") : null;
                found.Add(hour is { Shape: TimeShape.None, Cells.Count: > 0 } ? [column, hour]
                    : column.Shape == TimeShape.Date ? WithCompactClock([column], columns)
                    : [column]);
            }
        }

        if (found.Count > 0)
        {
            return Choose(Prefer(found, time => !time[0].IsOfEnvelope), hasZone);
        }

        ColumnSample[] parts = [.. Parts.Select(part => columns.Find(column => column.Key == part.Key)).TakeWhile(one => one is not null).Select(one => one!)];
        ColumnSample[] named = [.. columns.Where(column => ColumnNames.IsTime(column.Key))];
        return [.. new[] { parts.Length > 1 ? parts : [], named, needsName ? [] : parts }.Where(time => time.Length > 0).Take(1)
            .Select(time => WithCompactClock(time, columns))];

        bool IsEvident(ColumnSample column) => !needsName || isNamed(column) || column.DistinctCount > 1;
    }

    /// <summary>Returns the columns with dates under a name that usually means another time, such as <c>build_time</c>.</summary>
    public static List<ColumnSample[]> FindOthers(IEnumerable<ColumnSample> columns) =>
    [
        .. from column in columns
           where ColumnNames.IsOtherTime(column.Key)
           where column.Shape is TimeShape.Date or TimeShape.DateAndTime || (column.Shape == TimeShape.Epoch && ColumnNames.SuggestsTime(column.Key))
           select new[] { column },
    ];

    /// <summary>Returns the times that the user may choose, because some format reads their first values.</summary>
    public static IEnumerable<ColumnSample[]> FindPossible(List<ColumnSample> columns) =>
        from column in columns.Where(IsPossible)
        let joined = columns.Find(other => other.Shape == TimeShape.Clock) is { } clock ? [column, clock] : WithCompactClock([column], columns)
        select TimeShapes.FormatsFor(FirstOf(joined)) is [] ? [column] : joined;

    /// <summary>Returns the value of the parameter that chooses a time.</summary>
    public static string ToChoice(ColumnSample[] time) => string.Join(',', time.Select(sample => $"{sample.Key}:time"));

    /// <summary>Returns the format of the columns <c>year</c>, <c>month</c> and so on; null for others.</summary>
    public static string? FormatOf(IReadOnlyList<string> keys) => keys.Count > 0 && Parts.Take(keys.Count).Select(part => part.Key).SequenceEqual(keys)
        ? string.Join(' ', Parts.Take(keys.Count).Select(part => part.Pattern))
        : null;

    private static bool IsPossible(ColumnSample column, int index)
    {
        string first = FirstOf([column]);
        if (column.Shape != TimeShape.None || CsvPeriods.IsPeriod(first))
        {
            return column.Shape != TimeShape.Clock;
        }

        // A meter's reading looks like a serial number too, but is rarely the first column.
        bool isLikely = TimeShapes.IsSerial(first) ? index == 0 : first.Length >= "yyyyMMdd".Length;
        return (isLikely || ColumnNames.SuggestsTime(column.Key)) && TimeShapes.FormatsFor(first).Length > 0;
    }

    // A local time does not win by its name over one in UTC, since its zone would have to be guessed.
    private static List<ColumnSample[]> Choose(List<ColumnSample[]> found, bool hasZone)
    {
        List<ColumnSample[]> named = Prefer(found, time => ColumnNames.IsTime(time[0].Key));
        bool lacksZone = !hasZone && found.Count > named.Count && named.TrueForAll(IsLocal);
        return [.. found.Where(time => named.Contains(time) || (lacksZone && IsRival(time))).OrderByDescending(HasZone)];

        bool IsRival(ColumnSample[] time) => HasTimeOfDay(time) && HasZoneInHeader(time) && time[^1].DistinctCount >= named[0][^1].DistinctCount;

        static bool IsLocal(ColumnSample[] time) => HasTimeOfDay(time) && !HasZone(time);

        static bool HasTimeOfDay(ColumnSample[] time) => time.Length > 1 || time[0].Shape == TimeShape.DateAndTime;

        static bool HasZoneInHeader(ColumnSample[] time) => HeaderZones.Stated(string.Join(' ', time.Select(column => column.Header))) is not null;

        static bool HasZone(ColumnSample[] time) => HasZoneInHeader(time) || time[0].Shape == TimeShape.Epoch
            || (FirstOf(time) is { Length: <= CsvDates.MaxLength } first
                && CsvDates.TryRead(first.ToCharArray(), null, CsvDateOrder.DayFirst, out DateTime read, out _) && read.Kind == DateTimeKind.Utc);
    }

    // Codes have leading zeros too. So unless its name says so, such a column must count up from midnight in steps of minutes within a day.
    private static ColumnSample[] WithCompactClock(ColumnSample[] date, List<ColumnSample> columns)
    {
        return columns.Find(other => other.Shape == TimeShape.None && !date.Contains(other) && IsClock(other)) is { } clock ? [.. date, clock] : date;

        bool IsClock(ColumnSample column)
        {
            if (ColumnNames.IsClock(column.Key))
            {
                return column.Values.Any() && column.Values.All(CellValues.IsDigits);
            }

            IEnumerable<string> values = column.Values.Select(cell => cell.ToString());
            return values.All(TimeShapes.IsCompactClock) && column.Values.Any(CellValues.HasLeadingZero) && !column.IsConstant
                && date[^1].DistinctCount < date[^1].Cells.Count && !ColumnNames.IsIdentifier(column.Key) && !ColumnNames.NamesSource(column.Key)
                && (ColumnNames.SuggestsTime(column.Key) || (values.Any(IsMidnight) && values.All(value => value[3] is '0' or '5')));
        }

        static bool IsMidnight(string clock) => clock is "0000" or "2400" or "000000";
    }

    private static string FirstOf(ColumnSample[] time) => string.Join(' ', time.Select(column => column.Values.FirstOrDefault().ToString()));

    private static List<T> Prefer<T>(List<T> all, Predicate<T> isBetter) => all.Exists(isBetter) ? all.FindAll(isBetter) : all;
}
