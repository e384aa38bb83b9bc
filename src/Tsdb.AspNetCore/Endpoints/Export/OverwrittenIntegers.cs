using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Tables.Values;
using Point = (Tsdb.Model.Labels.LabelSet Series, long TimestampNs);

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>Finds the wide floats that have a string in the place of their exact copies, and that lines therefore omit. Used by one request.</summary>
/// <param name="database">The database.</param>
/// <param name="any">A selection without matchers.</param>
/// <param name="cancellationToken">Cancels the reads.</param>
internal sealed class OverwrittenIntegers(OpenDatabase database, SeriesSelection any, CancellationToken cancellationToken)
{
    // The names of the fields with integers, by metric name. An older catalog may not know of their strings.
    private readonly ILookup<string, string> _fields = database.Data.Schema.Databases
        .SelectMany(name => database.Data.Schema.Read(name).Entries.OfType<FieldEntry>())
        .Where(one => one.Types.Any(type => type.IsInteger)).ToLookup(one => one.MetricName, one => one.Name);

    /// <summary>Returns their times among the current samples of a series; null if there can be none.</summary>
    public HashSet<long>? TimesIn(LabelSet series, ExportedSeries samples)
    {
        if (!_fields.Contains(series.MetricName) || !HasWide(samples.Values))
        {
            return null;
        }

        var wide = samples.TimestampsNs.ToArray().Zip(samples.Values.ToArray()).Where(one => IsWide(one.Second)).ToDictionary();
        List<Point> typed = [.. from name in _fields[series.MetricName] from timeNs in wide.Keys select (SchemaNames.WithField(series, name), timeNs)];
        List<Point> atStrings = [.. from one in ReadTyped(typed, any) where one.Value.Type == FieldType.Text select (series, one.Key.TimestampNs)];
        Dictionary<Point, FieldValue> copies = ReadTyped(atStrings, any with { Matchers = [ColocatedCopies.Only] });

        // A float that has changed meanwhile says nothing about its copy.
        return
        [
            .. from current in SamplesAt.Floats(database.Data.Series, atStrings, any, cancellationToken)
               let number = wide[current.Key.TimestampNs]
               where current.Value.AsDouble() == number && !copies.GetValueOrDefault(current.Key).RoundsTo(number)
               select current.Key.TimestampNs,
        ];
    }

    private static bool IsWide(double value) => Math.Abs(value) >= OpaqueValue.WideInteger;

    private static bool HasWide(ReadOnlySpan<double> values)
    {
        foreach (double value in values)
        {
            if (IsWide(value))
            {
                return true;
            }
        }

        return false;
    }

    private Dictionary<Point, FieldValue> ReadTyped(List<Point> points, SeriesSelection within) =>
        SamplesAt.Values(database.Data.TypedSeries, points, within, cancellationToken);
}
