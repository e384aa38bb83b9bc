using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.Otlp;

/// <summary>The reader and the sink of one request. Not thread-safe; <see cref="OtlpWriter"/> rents it to one request at a time.</summary>
internal sealed class OtlpSession
{
    private readonly DeltaTotals _totals;
    private readonly PointSink _points;
    private readonly RequestReader _reader;

    public OtlpSession(OtlpOptions options, SeriesLimits limits, SeriesTree tree, SampleSink sink, StoredTotals stored, Lock deltas)
    {
        Sink = sink;
        _totals = new DeltaTotals(stored, sink, deltas);
        var creator = new SeriesCreator(sink, new LabelChecker(limits), _totals, options);
        _points = new PointSink(sink, tree, creator, _totals, sink.Starts is { } starts ? new PointStarts(sink, starts, creator, stored) : null);
        _reader = new RequestReader(_points, Sink, options.ConvertHistogramsToNhcb);
    }

    /// <summary>What was read.</summary>
    public SampleSink Sink { get; }

    /// <summary>Reads a message and hands its good samples to the engine.</summary>
    /// <exception cref="MalformedMessageException">It is none. Of a long message, samples before the fault may have been written.</exception>
    public void Write(ReadOnlySpan<byte> message, WriteTarget target)
    {
        Sink.Begin(target);
        Sink.Tally.BytesRead = message.Length;
        Sink.AwaitMetadata();
        _points.Begin();
        try
        {
            if (!_reader.TryRead(message, out int position))
            {
                throw new MalformedMessageException(
                    "The body is no ExportMetricsServiceRequest of OpenTelemetry: " +
                    $"its protobuf is damaged at or before byte {position} of {message.Length}. {Sink.Tally.SamplesWritten} samples were written.");
            }

            Sink.Append();
        }
        finally
        {
            _totals.End();
        }
    }

    /// <summary>Sums the request up.</summary>
    public OtlpReport Report()
    {
        long written = Sink.Tally.SamplesWritten + Sink.Tally.HistogramsWritten;
        if (_points.RejectedPoints == 0)
        {
            return new OtlpReport(written, 0, "");
        }

        IEnumerable<string> errors = Sink.Errors.Select(error => $"; {error.Series}: {error.Reason}");
        return new OtlpReport(written, _points.RejectedPoints, $"refused data points: {_points.RejectedPoints}{string.Concat(errors)}");
    }
}
