using System.Text;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Model.Records;

/// <summary>The records that a deletion may have removed. It disregards tags and databases, so it may include others.</summary>
/// <param name="range">The deleted times.</param>
/// <param name="names">The deleted measurements or metrics; null if it may be any.</param>
internal sealed class DeletionScope(TimeRange range, IReadOnlyList<string>? names)
{
    public static DeletionScope All { get; } = new(TimeRange.All, names: null);

    public bool Includes(RecordLine line) => range.Contains(line.TimestampNs) && (names is null || IsNamed(line.SeriesKey, names));

    private static bool IsNamed(ReadOnlySpan<byte> seriesKey, IReadOnlyList<string> deleted)
    {
        int end = seriesKey.IndexOfAny(",\\"u8);
        string measurement = Encoding.UTF8.GetString(end < 0 ? seriesKey : seriesKey[..end]);

        // The metrics of weather are weather and weather_*. Of a name with an escaped character, only the part before that is compared.
        string prefix = end >= 0 && seriesKey[end] == '\\' ? measurement : SchemaNames.MetricName(measurement, field: "");
        return deleted.Any(name => name == measurement || name.StartsWith(prefix, StringComparison.Ordinal));
    }
}
