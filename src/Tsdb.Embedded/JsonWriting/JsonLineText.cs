using System.Buffers;
using System.Runtime.InteropServices;
using Tsdb.Model.Histograms;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;

namespace Tsdb.Embedded.JsonWriting;

/// <summary>Writes samples of a series as a JSON line: <c>{"metric":{"__name__":"up"},"values":[1],"timestamps":[1700000000000]}</c>.</summary>
/// <remarks>
/// That is the format of VictoriaMetrics. The lossless variant adds <c>nanos</c> to lines with timestamps finer than a millisecond, and lines with
/// <c>histograms</c> instead of <c>values</c> (docs/using/export.md).
/// </remarks>
internal class JsonLineText
{
    private const long Year2000Ns = 946_684_800 * Timestamps.NsPerSecond;
    private const int HistogramBytesPerLine = 256 << 10; // encoded; as text they stay well below the longest line that an import accepts

    private readonly ArrayBufferWriter<byte> _head = new(); // the prefix of each line of the current series
    private readonly JsonText _headText;
    private readonly JsonValues _values;
    private readonly JsonTimes _times = new();
    private readonly List<long> _histogramTimesNs = [];

    /// <summary>Creates a writer for one export or request.</summary>
    /// <param name="values">How values are written, and whether the export is lossless.</param>
    public JsonLineText(JsonValues values)
    {
        _values = values;
        _headText = new JsonText(_head);
    }

    /// <summary>Whether nothing is omitted, provided that all histograms are passed to <see cref="WriteHistogramLine"/>.</summary>
    public bool IsLossless => _values.IsLossless;

    /// <summary>Starts a series, given its canonical labels.</summary>
    public void BeginSeries(ReadOnlySpan<byte> labels)
    {
        _head.ResetWrittenCount();
        _headText.Raw("{\"metric\":"u8);
        LabelsWriter.Write(_headText, labels);
        _headText.Commit();
    }

    /// <summary>Writes a line with samples of the current series, in ascending order.</summary>
    public void Write(JsonText output, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
    {
        output.Raw(_head.WrittenSpan);
        output.Raw(",\"values\":"u8);
        _values.Write(output, values);
        EndLine(output, timestampsNs);
    }

    /// <summary>Writes one line, from the current histogram on. Returns true if the reader is at another one.</summary>
    public bool WriteHistogramLine(JsonText output, IHistogramReader histograms, int maxCount)
    {
        bool hasMore = true;
        output.Raw(_head.WrittenSpan);
        _histogramTimesNs.Clear();
        for (int bytes = 0; hasMore && bytes < HistogramBytesPerLine && _histogramTimesNs.Count < maxCount; hasMore = histograms.MoveNext())
        {
            output.Raw(_histogramTimesNs.Count == 0 ? ",\"histograms\":["u8 : ","u8);
            JsonHistogramWriter.Write(output, histograms.Read());
            _histogramTimesNs.Add(histograms.TimestampNs);
            bytes += histograms.Encoded.Length;
        }

        output.Raw("]"u8);
        EndLine(output, CollectionsMarshal.AsSpan(_histogramTimesNs));
        return hasMore;
    }

    /// <summary>Writes a line with one histogram.</summary>
    public void WriteHistogram(JsonText output, long timestampNs, NativeHistogram histogram)
    {
        output.Raw(_head.WrittenSpan);
        output.Raw(",\"histograms\":["u8);
        JsonHistogramWriter.Write(output, histogram);
        output.Raw("]"u8);
        EndLine(output, [timestampNs]);
    }

    private static long NanosOf(long timestampNs) => unchecked(timestampNs - (Timestamps.ToMilliseconds(timestampNs) * Timestamps.NsPerMillisecond));

    private static bool HasNanos(ReadOnlySpan<long> timestampsNs)
    {
        foreach (long timestampNs in timestampsNs)
        {
            if (timestampNs % Timestamps.NsPerMillisecond != 0)
            {
                return true;
            }
        }

        return false;
    }

    private void EndLine(JsonText output, ReadOnlySpan<long> timestampsNs)
    {
        output.Raw(",\"timestamps\":"u8);
        _times.Write(output, timestampsNs);
        if (IsLossless && HasNanos(timestampsNs))
        {
            for (int i = 0; i < timestampsNs.Length; i++)
            {
                output.Raw(i == 0 ? "],\"nanos\":["u8 : ","u8);
                output.Integer(NanosOf(timestampsNs[i]));
            }
        }

        // The importer detects the unit and could mistake milliseconds near 1970 for seconds. Timestamps ascend, so checking the first is enough.
        bool isUnitUnambiguous = timestampsNs[0] >= Year2000Ns;
        output.Raw(isUnitUnambiguous ? "]}\n"u8 : "],\"precision\":\"ms\"}\n"u8);
    }
}
