using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;

namespace Tsdb.Ingest.RemoteRead;

/// <summary>Runs the queries of one remote-read request on the calling thread, within one budget. Not thread-safe.</summary>
internal sealed class RemoteReader
{
    private const int BytesPerSeries = 200; // objects around the labels and parts

    private readonly ISeriesSource _source;
    private readonly RemoteReadForm _form;
    private readonly RemoteReadBudget _budget;
    private readonly SeriesSamples _samples = new();
    private readonly SeriesEncoder _encoder = new();
    private long _samplesRead;
    private long _bytesHeld;

    /// <summary>Creates a reader for one request.</summary>
    public RemoteReader(ISeriesSource source, RemoteReadForm form, RemoteReadBudget budget)
    {
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(budget);
        _source = source;
        _form = form;
        _budget = budget;
    }

    /// <summary>Warnings about corrupt data omitted so far. The protocol has no field for them.</summary>
    public ReadingNotes Notes { get; internal init; } = new();

    /// <summary>Turns stored labels into those of the response, before they are sorted and counted.</summary>
    internal Func<LabelSet, LabelSet> Relabel { get; init; } = static labels => labels;

    /// <summary>The moment that all queries read; null for the start of each.</summary>
    internal IReadPoint? ReadPoint { get; init; }

    /// <summary>Called between series. It may block to let other work run.</summary>
    internal Action<CancellationToken>? GiveWay { get; init; }

    /// <summary>Reads what a query selects.</summary>
    /// <param name="query">The query.</param>
    /// <param name="cancellationToken">Cancels reading.</param>
    /// <returns>The series with samples in the range, sorted by labels.</returns>
    /// <exception cref="LimitExceededException">The response exceeds the budget.</exception>
    public IReadOnlyList<RemoteReadSeries> Read(RemoteReadQuery query, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);
        var series = new List<RemoteReadSeries>();
        var selection = new SeriesSelection(query.Matchers, query.Range) { Memory = _budget.Memory, Notes = Notes, AsWritten = true, ReadPoint = ReadPoint };
        using ISeriesCursor cursor = _source.Select(selection, cancellationToken);
        while (cursor.MoveNext())
        {
            GiveWay?.Invoke(cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
            if (!_samples.Read(cursor, _budget.MaxSamples - _samplesRead))
            {
                throw new LimitExceededException("The read request selects too many samples", _budget.MaxSamples, _budget.SamplesSetting);
            }

            if (_samples.Count > 0)
            {
                series.Add(Encode(Relabel(LabelSet.FromTrusted(cursor.Labels))));
            }
        }

        series.Sort(static (left, right) => left.Labels.CompareTo(right.Labels));
        return series;
    }

    private RemoteReadSeries Encode(LabelSet labels)
    {
        IReadOnlyList<byte[]> parts = _form == RemoteReadForm.Chunks ? _encoder.EncodeChunks(_samples) : _encoder.EncodeSamples(_samples);
        _samplesRead += _samples.Count;
        long bytes = labels.Canonical.Length;
        foreach (byte[] part in parts)
        {
            bytes += part.Length;
        }

        _bytesHeld += bytes;
        _budget.Memory?.Take(bytes + BytesPerSeries);

        return _bytesHeld <= _budget.MaxBytes
            ? new RemoteReadSeries(labels, parts)
            : throw new LimitExceededException("The read response has too many bytes", _budget.MaxBytes, _budget.BytesSetting);
    }
}
