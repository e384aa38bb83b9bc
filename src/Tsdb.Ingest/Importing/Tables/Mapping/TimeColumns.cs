using Tsdb.Ingest.Importing.Csv;
using Tsdb.Ingest.Importing.Tables.Sources;

namespace Tsdb.Ingest.Importing.Tables.Mapping;

/// <summary>Finds the columns that make up the time of a row.</summary>
internal static class TimeColumns
{
    private static readonly (string Key, string Pattern)[] Parts =
        [("year", "yyyy"), ("month", "M"), ("day", "d"), ("hour", "H"), ("minute", "m"), ("second", "s")];

    /// <summary>Returns the equally likely candidates, each a list of columns to join.</summary>
    /// <param name="columns">The columns without a stated role.</param>
    /// <param name="needsName">Whether the table may have no time, so that a date alone, such as that of a calibration, is no evidence.</param>
    /// <param name="isNamed">Returns true for a column whose name is evidence then.</param>
    public static List<ColumnSample[]> Find(List<ColumnSample> columns, bool needsName, Predicate<ColumnSample> isNamed)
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
                found.Add(hour is { Shape: TimeShape.None, Cells.Count: > 0 } ? [column, hour] : [column]);
            }
        }

        if (found.Count > 0)
        {
            return Prefer(Prefer(found, time => !time[0].IsOfEnvelope), time => ColumnNames.IsTime(time[0].Key));
        }

        ColumnSample[] parts = [.. Parts.Select(part => columns.Find(column => column.Key == part.Key)).TakeWhile(one => one is not null).Select(one => one!)];
        ColumnSample[] named = [.. columns.Where(column => ColumnNames.IsTime(column.Key))];
        return [.. new[] { parts.Length > 1 ? parts : [], named, needsName ? [] : parts }.Where(time => time.Length > 0).Take(1)];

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

    /// <summary>Returns the columns that the user may choose as the time, because some format reads their first values.</summary>
    public static IEnumerable<ColumnSample> FindPossible(IEnumerable<ColumnSample> columns) => columns.Where((column, index) =>
    {
        string first = column.Values.FirstOrDefault().ToString();
        if (column.Shape != TimeShape.None || CsvPeriods.IsPeriod(first))
        {
            return true;
        }

        // A meter's reading looks like a serial number too, but is rarely the first column.
        bool isLikely = TimeShapes.IsSerial(first) ? index == 0 : first.Length >= "yyyyMMdd".Length;
        return (isLikely || ColumnNames.SuggestsTime(column.Key)) && TimeShapes.FormatsFor(first).Length > 0;
    });

    /// <summary>Returns the format of the columns <c>year</c>, <c>month</c> and so on; null for others.</summary>
    public static string? FormatOf(IReadOnlyList<string> keys) => keys.Count > 0 && Parts.Take(keys.Count).Select(part => part.Key).SequenceEqual(keys)
        ? string.Join(' ', Parts.Take(keys.Count).Select(part => part.Pattern))
        : null;

    private static List<T> Prefer<T>(List<T> all, Predicate<T> isBetter) => all.Exists(isBetter) ? all.FindAll(isBetter) : all;
}
