using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>The readers and the sink of one request. Not thread-safe; <see cref="RemoteWriter"/> rents it to one request at a time.</summary>
internal sealed class RemoteWriteSession
{
    private readonly MessageV1Reader _v1;
    private readonly MessageV2Reader _v2;
    private readonly SeriesHandleCache _v1Cache;
    private readonly SeriesHandleCache _v2Cache;
    private readonly LabelChecker _labels;

    public RemoteWriteSession(WriteTarget target, StartTimes starts, RemoteWriteOptions options, SeriesHandleCache v1Cache, SeriesHandleCache v2Cache)
    {
        SeriesLimits limits = options.Limits;
        Sink = new SampleSink(target, limits, v1Cache, v2Cache) { Starts = starts };
        (_v1Cache, _v2Cache, _labels) = (v1Cache, v2Cache, new LabelChecker(limits));
        Replicas = options.Ha is { } ha ? new ReplicaFilter(ha, Sink) : null;
        _v1 = new MessageV1Reader(Sink, v1Cache, _labels, Replicas);
        _v2 = new MessageV2Reader(Sink, v2Cache, _labels, options, Replicas);
    }

    /// <summary>Receives the decoded samples.</summary>
    public SampleSink Sink { get; }

    /// <summary>Deduplicates HA replicas; null if that is off.</summary>
    public ReplicaFilter? Replicas { get; }

    /// <summary>Sets the labels that the next request adds to its series.</summary>
    public void Select(RequestLabels labels) => (_labels.Request, _v1Cache.Scope, _v2Cache.Scope) = (labels, labels.Scope, labels.Scope);

    /// <summary>Reads a message and appends its valid samples, except those that <see cref="Replicas"/> holds back.</summary>
    /// <exception cref="MalformedMessageException">The message is malformed. If it is long, samples before the error may have been written.</exception>
    public void Write(ReadOnlySpan<byte> message, RemoteWriteVersion version, WriteTarget target, ClaimCache? claims)
    {
        Sink.Begin(target);
        Replicas?.Begin(claims!);
        Sink.Tally.BytesRead = message.Length;
        bool isRead = version == RemoteWriteVersion.V1 ? _v1.TryRead(message, out int position) : _v2.TryRead(message, out position);
        Finish(isRead, version, position);
    }

    /// <summary>Reads the series that were held back, once their replicas have made their claims.</summary>
    /// <exception cref="MalformedMessageException">One of them is malformed.</exception>
    public void WriteHeld(ReadOnlySpan<byte> message, RemoteWriteVersion version, Range[] held)
    {
        Sink.CheckEvictions();
        bool isRead = version == RemoteWriteVersion.V1 ? _v1.TryReadAgain(message, held, out int position) : _v2.TryReadAgain(message, held, out position);
        Finish(isRead, version, position);
    }

    /// <summary>Builds the request's report.</summary>
    public RemoteWriteReport Report() => new()
    {
        WrittenSamples = Sink.Tally.SamplesWritten,
        WrittenHistograms = Sink.Tally.HistogramsWritten,
        RefusedSamples = Sink.Tally.SamplesRejected,
        RefusedSeries = Sink.RefusedSeries,
        WrittenExemplars = Sink.Tally.ExemplarsWritten,
        DroppedExemplars = Sink.Tally.ExemplarsDropped,
        Discarded = (
            Sink.Tally.SamplesDropped + Sink.Tally.SamplesDeduplicated - Sink.Tally.HistogramsDiscarded, Sink.Tally.HistogramsDiscarded,
            Sink.Tally.ExemplarsDiscarded),
        Errors = Sink.Errors.Count == 0 ? [] : [.. Sink.Errors.Select(error => new RemoteWriteError(error.Series, error.Reason))],
    };

    private void Finish(bool isRead, RemoteWriteVersion version, int position)
    {
        if (!isRead)
        {
            throw new MalformedMessageException(
                $"The body is not a valid Prometheus remote write {(version == RemoteWriteVersion.V1 ? "1.0" : "2.0")} message: " +
                $"malformed protobuf at or before byte {position} of {Sink.Tally.BytesRead}. {Sink.Tally.ValuesWritten} samples were written.");
        }

        Sink.Append();
    }
}
