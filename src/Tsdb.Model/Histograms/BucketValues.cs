namespace Tsdb.Model.Histograms;

/// <summary>
/// The positive or negative buckets of the histogram last read by a <see cref="HistogramValues"/>. Callers may retain the arrays or return them for reuse, but
/// must not modify them.
/// </summary>
internal sealed class BucketValues
{
    private const int MaxSpare = 1 << 12;

    private readonly Stack<double[]> _spare = new(); // returned count arrays of the current length
    private byte[] _spans = []; // encoded form; empty before the first read

    /// <summary>The bucket indexes, ascending. Consecutive histograms with the same layout share the array.</summary>
    public int[] Indexes { get; private set; } = [];

    /// <summary>The count of each bucket.</summary>
    public double[] Counts { get; private set; } = [];

    /// <summary>Recycles the count array of a histogram that is no longer referenced.</summary>
    public void Reuse(double[] counts)
    {
        if (counts.Length == Indexes.Length && counts.Length > 0 && _spare.Count < MaxSpare)
        {
            _spare.Push(counts);
        }
    }

    /// <summary>Reads the spans and the counts of one side.</summary>
    public bool TryRead(scoped ref HistogramReader reader, bool isFloat)
    {
        if (_spans.Length > 0 && reader.Rest.StartsWith(_spans))
        {
            reader.Skip(_spans.Length);
        }
        else if (!TryReadSpans(ref reader))
        {
            return false;
        }

        if (Indexes.Length > reader.Rest.Length)
        {
            return false; // each count takes at least 1 byte
        }

        Counts = Indexes.Length == 0 ? [] : _spare.TryPop(out double[]? spare) ? spare : new double[Indexes.Length];
        return isFloat ? reader.TryReadDoubles(Counts) : reader.TryReadCounts(Counts);
    }

    private bool TryReadSpans(scoped ref HistogramReader reader)
    {
        ReadOnlySpan<byte> rest = reader.Rest;
        if (!reader.TryReadSpans(out HistogramSpan[] spans, out int buckets) || buckets > reader.Rest.Length)
        {
            return false;
        }

        int[] indexes = new int[buckets];
        int next = 0;
        int index = 0;
        foreach (HistogramSpan span in spans)
        {
            index += span.Offset;
            for (uint i = 0; i < span.Length; i++)
            {
                indexes[next++] = index++;
            }
        }

        if (indexes.Length != Indexes.Length)
        {
            _spare.Clear();
        }

        Indexes = indexes;
        _spans = rest[..(rest.Length - reader.Rest.Length)].ToArray();
        return true;
    }
}
