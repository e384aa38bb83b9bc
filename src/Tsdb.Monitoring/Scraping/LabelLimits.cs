using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Labels;

namespace Tsdb.Monitoring.Scraping;

/// <summary>The server's limits on the labels of a scraped series. Unlike those of a job, they reject only the series.</summary>
/// <param name="Count">The number of labels, including the metric name.</param>
/// <param name="NameBytes">The length of a name.</param>
/// <param name="ValueBytes">The length of a value.</param>
internal sealed record LabelLimits(int Count, int NameBytes, int ValueBytes)
{
    private const int MaxSeriesBytes = 2 << 20; // well within a WAL record

    /// <summary>The highest values that the write settings allow.</summary>
    public static LabelLimits Highest { get; } = new(1024, 64 << 10, 1 << 20);

    /// <summary>Returns the write limits that differ from their defaults, and otherwise the highest: Prometheus has none unless a job sets them.</summary>
    public static LabelLimits Of(LineProtocolOptions writes)
    {
        var defaults = new LineProtocolOptions();
        return new LabelLimits(
            writes.MaxLabels == defaults.MaxLabels ? Highest.Count : writes.MaxLabels,
            writes.MaxLabelNameBytes == defaults.MaxLabelNameBytes ? Highest.NameBytes : writes.MaxLabelNameBytes,
            writes.MaxLabelValueBytes == defaults.MaxLabelValueBytes ? Highest.ValueBytes : writes.MaxLabelValueBytes);
    }

    /// <summary>Returns the limit that a series exceeds; null if there is none.</summary>
    public string? Check(LabelSet series)
    {
        (int count, int nameBytes, int valueBytes) = (0, 0, 0);
        for (ReadOnlySpan<byte> rest = series.Canonical; !rest.IsEmpty; count++)
        {
            LabelView label = CanonicalLabels.TakeFirst(ref rest);
            (nameBytes, valueBytes) = (Math.Max(nameBytes, label.Name.Length), Math.Max(valueBytes, label.Value.Length));
        }

        return count > Count ? $"it has {count} labels, and the limit is {Count} (Write:MaxLabels)"
            : nameBytes > NameBytes ? $"a label name has {nameBytes} bytes, and the limit is {NameBytes} (Write:MaxLabelNameBytes)"
            : valueBytes > ValueBytes ? $"a label value has {valueBytes} bytes, and the limit is {ValueBytes} (Write:MaxLabelValueBytes)"
            : series.Canonical.Length > MaxSeriesBytes ? $"its labels have {series.Canonical.Length} bytes, and the limit is {MaxSeriesBytes}"
            : null;
    }
}
