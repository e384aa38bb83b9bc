using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.Otlp;

/// <summary>The reader and the sink of one request. Not thread-safe; <see cref="OtlpWriter"/> rents it to one request at a time.</summary>
internal sealed class OtlpSession
{
    private readonly DeltaTotals _totals;
    private readonly StreamCollisions _collisions;
    private readonly PointSink _points;
    private readonly RequestReader _reader;
    private readonly DeferredPoints _deferred;
    private readonly LabelChecker _labels;

    public OtlpSession(
        OtlpOptions options,
        SeriesLimits limits,
        SeriesTree tree,
        SampleSink sink,
        StoredTotals stored,
        DeltaLedgers ledgers,
        SeriesOwners owners)
    {
        Sink = sink;
        _totals = new DeltaTotals(stored, sink, ledgers);
        _labels = new LabelChecker(limits);
        var creator = new SeriesCreator(sink, _labels, _totals, options);
        _collisions = new StreamCollisions(owners, creator, sink);
        _points = new PointSink(sink, tree, creator, _totals, _collisions);
        _reader = new RequestReader(_points, Sink, options);
        _deferred = new DeferredPoints(_totals);
    }

    /// <summary>Receives the decoded samples.</summary>
    public SampleSink Sink { get; }

    /// <summary>Reads a message and appends its valid samples.</summary>
    /// <exception cref="MalformedMessageException">The message is malformed. If it is long, samples before the error may have been written.</exception>
    public void Write(ReadOnlySpan<byte> message, RequestLabels labels, WriteTarget target, SeparateSeries separate)
    {
        _labels.Request = labels;
        Sink.Begin(target);
        Sink.Tally.BytesRead = message.Length;
        Sink.AwaitMetadata();
        _points.Begin(message.Length, separate);
        try
        {
            if (!_reader.TryRead(message, labels.Key, out int position))
            {
                throw new MalformedMessageException(
                    "The body is not a valid OTLP ExportMetricsServiceRequest: " +
                    $"malformed protobuf at or before byte {position} of {message.Length}. {Sink.Tally.ValuesWritten} samples were written.");
            }

            _totals.Flush();
            Sink.Append();
        }
        finally
        {
            _totals.Clear();
        }
    }

    /// <summary>Applies the operations that another node deferred, and appends their samples.</summary>
    public RoutedWrite Apply(IEnumerable<(SeriesHandle Series, LabelSet Labels, byte[] Operation)> operations, WriteTarget target)
    {
        Sink.Begin(target);
        _totals.Begin();
        try
        {
            foreach ((SeriesHandle series, LabelSet labels, byte[] operation) in operations)
            {
                _deferred.Apply(series, labels, operation);
            }

            _totals.Flush();
            Sink.Append();
        }
        finally
        {
            _totals.Clear();
        }

        var report = new RoutedWrite
        {
            RejectedSeries = Sink.RefusedSeries,
            RejectedDeferred = _totals.RejectedPoints,
            DeferredSamples = Sink.Tally.SamplesWritten + Sink.Tally.HistogramsWritten,
        };
        report.Errors.AddRange(Sink.Errors.Select(error => (error.Series, error.Reason)));
        return report;
    }

    /// <summary>Ends a request that was stored, and builds its report.</summary>
    public OtlpReport Finish()
    {
        long written = Sink.Tally.SamplesWritten + Sink.Tally.HistogramsWritten;
        long rejected = _points.RejectedPoints + _totals.RejectedPoints
            + (Sink.Batch.Routed is { } routed ? routed.RejectedFloats + routed.RejectedHistograms + routed.RejectedDeferred : 0);
        if (rejected == 0)
        {
            return new OtlpReport(written, 0, "");
        }

        string[] parts = [$"rejected data points: {rejected}", .. Sink.Errors.Select(error => $"{error.Series}: {error.Reason}")];
        return new OtlpReport(written, rejected, string.Join("; ", parts)) { Collisions = [.. _collisions.Examples] };
    }
}
