using System.Buffers;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;

namespace Tsdb.Import.Exposition;

/// <summary>
/// Reads the Prometheus text format, <c>up{job="a"} 1 1700000000000</c>, and OpenMetrics, which is stricter, has timestamps in seconds, and ends with <c>#
/// EOF</c>. The raw series text is the cache key. Not thread-safe; reused across requests.
/// </summary>
/// <remarks>An OpenMetrics <c>_created</c> line does not become a series; for a counter, it writes a zero sample at that time.</remarks>
/// <param name="series">Resolves series.</param>
/// <param name="sink">Receives samples and metadata.</param>
/// <param name="isOpenMetrics">True for OpenMetrics, false for the Prometheus text format.</param>
internal sealed class ExpositionLineReader(ImportedSeries series, SampleSink sink, bool isOpenMetrics) : ILineReader
{
    private readonly MetadataLine _metadata = new((family, type, help, unit) => sink.SetMetadata(family, (ulong)type, help, unit));
    private readonly SeriesLabels _labels = new(series);
    private readonly ArrayBufferWriter<byte> _counter = new(64);
    private (KeyDigest Text, SeriesHandle Handle) _resolved; // the last uncached series, which a full cache does not keep
    private long _lastNs; // the time of the last sample
    private long _defaultNs;
    private bool _isStrict; // only the syntax of OpenMetrics is accepted
    private bool _isUnitStated;
    private bool _hidesLines; // the only line is a comment that has swallowed others
    private bool _isEnded; // the line # EOF was read

    /// <inheritdoc/>
    public string Fault { get; private set; } = "";

    /// <inheritdoc/>
    public TimestampUnit Unit => Numbers.Unit;

    private SampleNumbers Numbers { get; } = new(new SeriesLabels(series));

    /// <inheritdoc/>
    public void Begin(ImportRequest request)
    {
        series.Begin(request);
        _metadata.Begin();
        Unit.Begin(request.Precision, isOpenMetrics ? LineProtocolPrecision.Seconds : LineProtocolPrecision.Milliseconds);
        _defaultNs = long.CreateSaturating((Int128)request.TimestampMs * Timestamps.NsPerMillisecond);
        _isStrict = isOpenMetrics && !request.IsLenient;
        _isUnitStated = request.Precision is not null;
        _isEnded = false;
        _lastNs = 0;
        _resolved = default;
    }

    /// <inheritdoc/>
    public void Inspect(TextSample sample) => _hidesLines = ExpositionSample.HidesLines(sample);

    /// <inheritdoc/>
    public void End() => series.End();

    /// <inheritdoc/>
    public ImportStatus Finish()
    {
        _metadata.Flush();
        return _isStrict && !_isEnded ? Reject("the input does not end with # EOF and may be truncated") : ImportStatus.Blank;
    }

    /// <inheritdoc/>
    public ImportStatus Read(ReadOnlySpan<byte> line)
    {
        var cursor = new ExpositionCursor(line, _isStrict);
        cursor.SkipSpace();
        if (cursor.IsAtEnd)
        {
            return ImportStatus.Blank;
        }

        if (_isEnded)
        {
            return Reject("unexpected data after # EOF");
        }

        return cursor.TryTake((byte)'#') ? ReadComment(ref cursor) : ReadSample(cursor.Rest);
    }

    private ImportStatus ReadComment(ref ExpositionCursor cursor)
    {
        if (cursor.Line.SequenceEqual("# EOF"u8))
        {
            _isEnded = _isStrict;

            // The final # EOF may be the only sign of OpenMetrics. By then, timestamps in seconds before 1973 have already been read as milliseconds.
            return isOpenMetrics || _isUnitStated || Unit.Current != LineProtocolPrecision.Milliseconds || !TimestampUnit.IsNearEpoch(_lastNs)
                ? ImportStatus.Blank
                : Reject("the input ends like OpenMetrics, but its timestamps were read as milliseconds; delete the samples and specify precision=s");
        }

        if (_hidesLines)
        {
            return Reject($"the body is a single comment that seems to contain other lines: {TextSample.MissingLineFeeds}");
        }

        if (CarriageReturnStream.IsNeededFor(cursor.Line))
        {
            return Reject("the comment contains a carriage return, which may hide other lines; use one kind of line ending");
        }

        bool isRead = _metadata.TryRead(ref cursor, isOpenMetrics, _isStrict);
        series.Variant = _metadata.Type is MetricType.Histogram or MetricType.Summary ? (byte)_metadata.Type : (byte)0;
        return isRead ? ImportStatus.Blank : Reject(_metadata.Fault);
    }

    private ImportStatus ReadSample(ReadOnlySpan<byte> line)
    {
        if (!series.TryFindNext(line, (byte)' ', out int length, out SeriesHandle handle) || !HasValueAt(line, length + 1))
        {
            length = SeriesLabels.Measure(line);
            if (isOpenMetrics && _metadata.IsCreationTime(line[..length]))
            {
                TakeStart(line, length);
                return ImportStatus.Blank;
            }

            if (!series.TryFind(line[..length], out handle))
            {
                return ReadNew(line, length);
            }
        }

        return TryTakeNumbers(line, length, out double value, out long timestampNs) ? Add(line[..length], handle, timestampNs, value) : ImportStatus.Rejected;
    }

    // A series is created only for a sample that is kept.
    private ImportStatus ReadNew(ReadOnlySpan<byte> line, int length)
    {
        ReadOnlySpan<byte> text = line[..length];
        if (!_labels.TryRead(text, _isStrict, _metadata.Type))
        {
            return Reject(_labels.Fault);
        }

        if (!TryTakeNumbers(line, length, out double value, out long timestampNs))
        {
            return ImportStatus.Rejected;
        }

        SeriesFault fault = series.Resolve(text, out SeriesHandle handle);
        _resolved = fault == SeriesFault.None ? (KeyDigest.Of(text), handle) : default;
        return fault == SeriesFault.None ? Add(text, handle, timestampNs, value) : Reject(series.Reason(fault));
    }

    // Whitespace is also allowed between the metric name and its labels.
    private static bool HasValueAt(ReadOnlySpan<byte> line, int at) => at < line.Length && line[at] is > (byte)' ' and not (byte)'{';

    private ImportStatus Add(ReadOnlySpan<byte> text, SeriesHandle handle, long timestampNs, double value)
    {
        SeriesFault fault = sink.AddNs(handle, timestampNs, value);
        if (fault == SeriesFault.None)
        {
            _lastNs = timestampNs;
            if (Numbers.Exemplar is { } exemplar)
            {
                AddExemplar(text, exemplar.Value, exemplar.TimestampMs ?? Timestamps.ToMilliseconds(timestampNs));
            }

            return ImportStatus.Accepted;
        }

        sink.Tally.SamplesRejected++;
        return Reject(series.Reason(fault));
    }

    // A cached series has no parsed labels, so parse them again; few lines have an exemplar.
    private void AddExemplar(ReadOnlySpan<byte> text, double value, long timestampMs)
    {
        if (Numbers.ExemplarLabels.TryFinish(out ReadOnlySpan<byte> labels) && _labels.TryRead(text, _isStrict, _metadata.Type)
            && series.EndLabels(out ReadOnlySpan<byte> canonical) == SeriesFault.None)
        {
            sink.AddExemplar(canonical, labels, timestampMs, value);
        }
        else
        {
            sink.Tally.ExemplarsDropped++;
        }
    }

    // A counter's start time follows its sample: requests_total{…} 5, then requests_created{…} 1700000000.
    private void TakeStart(ReadOnlySpan<byte> line, int length)
    {
        ReadOnlySpan<byte> family = _metadata.Family;
        if (_metadata.Type != MetricType.Counter || !line.StartsWith(family) || !TryTakeNumbers(line, length, out double seconds, out _))
        {
            return;
        }

        _counter.ResetWrittenCount();
        _counter.Write(family);
        _counter.Write("_total"u8);
        _counter.Write(line[(family.Length + MetadataLine.Created.Length)..length]);
        if (Math.Abs(seconds) < long.MaxValue / 1000 && TryFindCounter(_counter.WrittenSpan, out SeriesHandle handle))
        {
            sink.AddStart(handle, (long)Math.Round(seconds * 1000), Timestamps.ToMilliseconds(_lastNs));
        }
    }

    private bool TryFindCounter(ReadOnlySpan<byte> text, out SeriesHandle handle)
    {
        if (series.TryFind(text, out handle))
        {
            return true;
        }

        handle = _resolved.Handle;
        return KeyDigest.Of(text) == _resolved.Text;
    }

    private bool TryTakeNumbers(ReadOnlySpan<byte> line, int start, out double value, out long timestampNs)
    {
        bool isRead = Numbers.TryRead(line, start, _isStrict, out value);
        timestampNs = Numbers.TimestampNs ?? _defaultNs;
        if (!isRead)
        {
            Fault = Numbers.Fault;
        }

        return isRead;
    }

    private ImportStatus Reject(string fault)
    {
        Fault = fault;
        return ImportStatus.Rejected;
    }
}
