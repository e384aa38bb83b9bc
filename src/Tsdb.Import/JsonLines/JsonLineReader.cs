using System.Buffers;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;

namespace Tsdb.Import.JsonLines;

/// <summary>
/// Reads lines such as <c>{"metric":{"__name__":"up","job":"a"},"values":[1,0],"timestamps":[1700000000000,1700000015000]}</c>, members in any order
/// (docs/using/export.md). The bytes of <c>metric</c> are the series' key in the cache. Not thread-safe; reused from request to request.
/// </summary>
/// <param name="series">Resolves series.</param>
/// <param name="sink">Receives the samples.</param>
/// <param name="results">Knows the number of the line.</param>
internal sealed class JsonLineReader(ImportedSeries series, SampleSink sink, LineResults results) : ILineReader
{
    private const int MaxLabelBytesKept = 64 << 10;
    private const int MaxHistogramBytesPerLine = 12 << 20; // of text, which takes up to 4 times as much when encoded
    private const int HistogramBytesPerAppend = 1 << 20; // of text: the sink counts samples, and one histogram may be large
    private const string OnePerLine = "expected one object with metric, values and timestamps per line (jq -c converts indented JSON, jq -c '.[]' an array)";

    private readonly JsonArrays _arrays = new();
    private readonly TimestampUnit _lineUnit = new(); // for a line that specifies its own precision
    private ArrayBufferWriter<byte> _name = new(64);
    private ArrayBufferWriter<byte> _value = new(64);
    private ImportRequest? _request;
    private Members _members;
    private int _histogramCount;
    private long _histogramBytes; // read since the last append

    [Flags]
    private enum Members : byte
    {
        None = 0,
        Metric = 1,
        Values = 2,
        Timestamps = 4,
        Histograms = 8,
        Nanos = 16,
        Precision = 32,
        Typed = 64,
        Schema = 128,
    }

    /// <inheritdoc/>
    public string Fault { get; private set; } = "";

    /// <inheritdoc/>
    public TimestampUnit Unit { get; } = new();

    /// <inheritdoc/>
    public void Begin(ImportRequest request)
    {
        series.Begin(_request = request);
        Unit.Begin(request.Precision, LineProtocolPrecision.Milliseconds);
        _histogramBytes = 0;
    }

    /// <inheritdoc/>
    public void End()
    {
        _request = null;
        series.End();
        _arrays.Trim();
        if (_name.Capacity + _value.Capacity > MaxLabelBytesKept)
        {
            (_name, _value) = (new(64), new(64));
        }
    }

    /// <inheritdoc/>
    public ImportStatus Read(ReadOnlySpan<byte> line)
    {
        var cursor = new JsonCursor(line);
        cursor.SkipSpace();
        if (cursor.Position == line.Length)
        {
            return ImportStatus.Blank;
        }

        if (!cursor.TryTake((byte)'{'))
        {
            return Reject($"the line is not a JSON object; {OnePerLine}");
        }

        _arrays.Clear();
        _members = Members.None;
        ReadOnlySpan<byte> metric = [];
        ReadOnlySpan<byte> histograms = [];
        SeriesHandle? known = null;
        do
        {
            if (!cursor.TryTakeString(out ReadOnlySpan<byte> name) || !cursor.TryTake((byte)':'))
            {
                return Reject($"missing property name (at byte {cursor.Position + 1}); {OnePerLine}");
            }

            Members member = MemberOf(name);
            if ((_members & member) != 0)
            {
                return Reject($"duplicate property \"{System.Text.Encoding.UTF8.GetString(name)}\"");
            }

            _members |= member;
            bool isRead = member switch
            {
                Members.Metric => TryTakeMetric(ref cursor, out metric, out known),
                Members.Values => _arrays.TryTakeValues(ref cursor),
                Members.Timestamps => _arrays.TryTakeTimestamps(ref cursor),
                Members.Histograms => TryTakeHistograms(ref cursor, out histograms),
                Members.Nanos => _arrays.TryTakeNanos(ref cursor),
                Members.Precision => TryTakePrecision(ref cursor),
                _ => cursor.TrySkipValue(),
            };
            if (!isRead)
            {
                string subject = member == Members.None ? "a property" : $"\"{System.Text.Encoding.UTF8.GetString(name)}\"";
                return Reject($"{subject} has an invalid value (at byte {cursor.Position + 1}): expected {Expected(member)}");
            }
        }
        while (cursor.TryTake((byte)','));
        if (!cursor.TryTake((byte)'}'))
        {
            return Reject($"unterminated object (at byte {cursor.Position + 1}); {OnePerLine}");
        }

        cursor.SkipSpace();
        return cursor.Position == line.Length
            ? Take(line, metric, known, histograms)
            : Reject(
                $"text follows the object (at byte {cursor.Position + 1}); use one object per line (curl -d strips line feeds, --data-binary keeps them)");
    }

    private static Members MemberOf(ReadOnlySpan<byte> name) =>
        name.SequenceEqual("metric"u8) ? Members.Metric
        : name.SequenceEqual("values"u8) ? Members.Values
        : name.SequenceEqual("timestamps"u8) ? Members.Timestamps
        : name.SequenceEqual("histograms"u8) ? Members.Histograms
        : name.SequenceEqual("nanos"u8) ? Members.Nanos
        : name.SequenceEqual("precision"u8) ? Members.Precision
        : name.SequenceEqual("typed"u8) ? Members.Typed
        : name.SequenceEqual("schema"u8) ? Members.Schema
        : Members.None;

    private static string Expected(Members member) => member switch
    {
        Members.Metric => "an object of label names and values",
        Members.Values => $"an array of at most {JsonArrays.MaxLength} unquoted 64-bit floats, null, \"NaN\", \"Infinity\" or \"-Infinity\"",
        Members.Timestamps => $"an array of at most {JsonArrays.MaxLength} 64-bit integers, without quotes, fraction or exponent",
        Members.Histograms => $"an array of objects, at most {MaxHistogramBytesPerLine >> 20} MiB long",
        Members.Nanos => "an array of integers from 0 to 999999",
        Members.Precision => $"one of the strings {LineProtocolPrecisions.V2Spellings}",
        _ => "a JSON value",
    };

    private bool TryTakePrecision(scoped ref JsonCursor cursor)
    {
        if (!cursor.TryTakeString(out ReadOnlySpan<byte> text) || text.Length is not (1 or 2)
            || !LineProtocolPrecisions.TryParseV2(System.Text.Encoding.ASCII.GetString(text), out LineProtocolPrecision precision))
        {
            return false;
        }

        _lineUnit.Begin(precision, precision);
        return true;
    }

    // Only counts them: they are parsed one at a time once the series and the timestamps are known.
    private bool TryTakeHistograms(scoped ref JsonCursor cursor, out ReadOnlySpan<byte> elements)
    {
        elements = [];
        _histogramCount = 0;
        if (!cursor.TryBeginArray(out bool isEmpty) || isEmpty)
        {
            return isEmpty;
        }

        int start = cursor.Position;
        do
        {
            if (!cursor.TrySkipValue() || cursor.Position - start > MaxHistogramBytesPerLine)
            {
                return false;
            }

            _histogramCount++;
        }
        while (cursor.TryTake((byte)','));
        elements = cursor.Text[start..cursor.Position];
        return cursor.TryTake((byte)']');
    }

    private bool TryTakeMetric(scoped ref JsonCursor cursor, out ReadOnlySpan<byte> metric, out SeriesHandle? known)
    {
        cursor.SkipSpace();
        int start = cursor.Position;
        if (series.TryFindNext(cursor.Text[start..], (byte)',', out int length, out SeriesHandle handle))
        {
            known = handle;
            cursor.Position = start + length;
            metric = cursor.Text[start..cursor.Position];
            return true;
        }

        known = null;
        metric = [];
        if (start == cursor.Text.Length || cursor.Text[start] != '{' || !cursor.TrySkipValue())
        {
            return false;
        }

        metric = cursor.Text[start..cursor.Position];
        if (series.TryFind(metric, out handle))
        {
            known = handle;
        }

        return true;
    }

    private ImportStatus Take(ReadOnlySpan<byte> line, ReadOnlySpan<byte> metric, SeriesHandle? known, ReadOnlySpan<byte> histograms)
    {
        if (metric.IsEmpty)
        {
            return Reject("\"metric\" is missing; send other JSON objects to /api/v1/import/table?measurement=NAME");
        }

        Members kind = _members & (Members.Values | Members.Histograms);
        if (kind is not (Members.Values or Members.Histograms))
        {
            return Reject("the line must have either \"values\" or \"histograms\"");
        }

        int count = kind == Members.Values ? _arrays.Values.Length : _histogramCount;
        if (count != _arrays.Timestamps.Length)
        {
            return Reject($"length mismatch: {count} {(kind == Members.Values ? "values" : "histograms")} and {_arrays.Timestamps.Length} timestamps");
        }

        if ((_members & Members.Nanos) != 0 && count != _arrays.Nanos.Length)
        {
            return Reject($"length mismatch: {_arrays.Nanos.Length} nanos and {count} timestamps");
        }

        if (count == 0)
        {
            bool isTyped = (_members & (Members.Typed | Members.Schema)) != 0;
            return isTyped && TypedLine.Import(line, results.Line, _request!, series) is { } fault ? Reject(fault) : ImportStatus.Blank;
        }

        if (known is not { } handle && !TryResolve(metric, out handle))
        {
            sink.Tally.SamplesRejected += count;
            return ImportStatus.Rejected;
        }

        TimestampUnit unit = (_members & Members.Precision) != 0 ? _lineUnit : Unit;
        int rejected = kind == Members.Values ? AddValues(handle, unit) : AddHistograms(handle, unit, histograms);
        sink.Tally.SamplesRejected += rejected;
        return rejected == 0 ? ImportStatus.Accepted : Reject($"{rejected} of {count} samples rejected: {Fault}");
    }

    // Returns how many are rejected; Fault has the reason of the first.
    private int AddValues(SeriesHandle handle, TimestampUnit unit)
    {
        ReadOnlySpan<double> values = _arrays.Values;
        ReadOnlySpan<long> timestamps = _arrays.Timestamps;
        ReadOnlySpan<long> nanos = _arrays.Nanos;
        int rejected = 0;
        for (int i = 0; i < values.Length; i++)
        {
            if (!unit.TryConvert(timestamps[i], out long timestampNs))
            {
                Fault = rejected++ == 0 ? unit.Fault : Fault;
            }
            else if (sink.AddNs(handle, Refine(timestampNs, nanos, i), values[i]) is not SeriesFault.None and var fault)
            {
                Fault = rejected++ == 0 ? series.Reason(fault) : Fault;
            }
        }

        return rejected;
    }

    private int AddHistograms(SeriesHandle handle, TimestampUnit unit, ReadOnlySpan<byte> elements)
    {
        var cursor = new JsonCursor(elements);
        int rejected = 0;
        for (int i = 0; cursor.TryTakeValue(out ReadOnlySpan<byte> text); i++, cursor.TryTake((byte)','))
        {
            string? reason = !unit.TryConvert(_arrays.Timestamps[i], out long timestampNs) ? unit.Fault
                : !JsonHistogram.TryRead(text, sink, out NativeHistogram? histogram, out string malformed) ? malformed
                : sink.AddNs(handle, Refine(timestampNs, _arrays.Nanos, i), histogram) is not SeriesFault.None and var fault ? series.Reason(fault)
                : null;
            if (reason is not null && rejected++ == 0)
            {
                Fault = reason;
            }
        }

        _histogramBytes += elements.Length;
        if (_histogramBytes >= HistogramBytesPerAppend)
        {
            _histogramBytes = 0;
            sink.Append();
        }

        return rejected;
    }

    private static long Refine(long timestampNs, ReadOnlySpan<long> nanos, int index) =>
        nanos.IsEmpty ? timestampNs : Timestamps.AddSaturating(timestampNs, nanos[index]);

    private bool TryResolve(ReadOnlySpan<byte> metric, out SeriesHandle handle)
    {
        handle = default;
        series.BeginLabels();
        var cursor = new JsonCursor(metric);
        cursor.TryTake((byte)'{');
        while (!cursor.TryTake((byte)'}'))
        {
            if (!cursor.TryTakeString(out ReadOnlySpan<byte> rawName) || !cursor.TryTake((byte)':') || !cursor.TryTakeString(out ReadOnlySpan<byte> rawValue)
                || !JsonStringText.TryResolve(rawName, _name, out ReadOnlySpan<byte> name)
                || !JsonStringText.TryResolve(rawValue, _value, out ReadOnlySpan<byte> value))
            {
                Fault = "\"metric\" must map label names to string values";
                return false;
            }

            SeriesFault bad = series.AddLabel(name, value);
            if (bad != SeriesFault.None)
            {
                Fault = series.Reason(bad);
                return false;
            }

            cursor.TryTake((byte)',');
        }

        SeriesFault fault = series.Resolve(metric, out handle);
        Fault = fault == SeriesFault.None ? "" : series.Reason(fault);
        return fault == SeriesFault.None;
    }

    private ImportStatus Reject(string fault)
    {
        Fault = fault;
        return ImportStatus.Rejected;
    }
}
