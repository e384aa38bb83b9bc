using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Groups;

/// <summary>Decodes the messages of a <see cref="SampleEncoder"/> into a batch for the local engine. Reusable; not thread-safe.</summary>
/// <param name="writers">The engine's number of WAL shards.</param>
internal sealed class SampleDecoder(int writers)
{
    private readonly WalSampleColumns _floats = new();
    private HistogramColumns? _histograms;

    /// <summary>Receives the samples.</summary>
    public WriteBatch Batch { get; } = new(writers);

    /// <summary>The indexes of the next message's label sets whose skipped histograms are not counted.</summary>
    public HashSet<uint> Uncounted { get; } = [];

    /// <summary>Replaces the samples of the batch by those of a message.</summary>
    /// <param name="message">The message.</param>
    /// <param name="series">The handle of each of its label sets; null to skip its samples.</param>
    /// <returns>The numbers of skipped samples.</returns>
    /// <exception cref="CorruptionException">The message is malformed.</exception>
    public (int Floats, int Histograms) Read(Samples message, SeriesHandle?[] series)
    {
        Batch.ClearSamples();
        foreach (StartZero zero in message.StartZeros)
        {
            if (HandleOf(zero.Writer, zero.Slot, series) is { } handle)
            {
                Batch.AddStartZero(handle, zero.StartNs, zero.FirstSampleNs, zero.Histogram.Span);
            }
        }

        (int floats, int histograms) = (0, 0);
        foreach (SampleRun run in message.Runs)
        {
            if (run.PayloadCase == SampleRun.PayloadOneofCase.Floats)
            {
                floats += WalSamplesPayload.TryRead(run.Floats.Span, _floats) ? AddFloats(run.Writer, run.IfAbsent, series) : throw Malformed();
            }
            else
            {
                (_histograms ??= new HistogramColumns()).Clear();
                histograms += WalOpaquePayload.TryRead(run.Histograms.Span, _histograms)
                    ? AddHistograms(_histograms, run.Writer, series)
                    : throw Malformed();
            }
        }

        return (floats, histograms);
    }

    private static CorruptionException Malformed() => new("a message from another node", 0, "the samples are malformed");

    private static SeriesHandle? HandleOf(uint writer, uint slot, SeriesHandle?[] series) =>
        writer == 0 ? series[slot] : new SeriesHandle((ushort)(writer - 1), new SeriesRef(slot));

    private int AddFloats(uint writer, uint ifAbsent, SeriesHandle?[] series)
    {
        int before = Batch.Count;
        ReadOnlySpan<uint> slots = _floats.Slots;
        ReadOnlySpan<long> timestampsNs = _floats.TimestampsNs;
        ReadOnlySpan<double> values = _floats.Values;
        for (int i = 0; i < slots.Length; i++)
        {
            if (HandleOf(writer, slots[i], series) is not { } handle)
            {
                continue;
            }

            if (i < ifAbsent)
            {
                Batch.AddIfAbsent(handle, timestampsNs[i], values[i]);
            }
            else
            {
                Batch.Add(handle, timestampsNs[i], values[i]);
            }
        }

        return slots.Length - (Batch.Count - before);
    }

    private int AddHistograms(HistogramColumns histograms, uint writer, SeriesHandle?[] series)
    {
        int skipped = 0;
        for (int i = 0; i < histograms.Count; i++)
        {
            if (HandleOf(writer, histograms.Series[i], series) is { } handle)
            {
                Batch.AddHistogram(handle, histograms.TimestampsNs[i], histograms.EncodedAt(i));
            }
            else if (!Uncounted.Contains(histograms.Series[i]))
            {
                skipped++;
            }
        }

        return skipped;
    }
}
