namespace Tsdb.Codecs.Entropy;

/// <summary>How often each class occurs. Used by one thread.</summary>
internal sealed class ClassHistogram
{
    private const int Sets = 4;
    private const int SetLength = byte.MaxValue + 1;

    private static readonly double[] SmallLogs = [.. Enumerable.Range(0, 1024).Select(count => Math.Log2(count))];

    private readonly long[] _counts = new long[ResidualClasses.Count];

    /// <summary>The count of each class.</summary>
    public ReadOnlySpan<long> Counts => _counts;

    public void Clear() => Array.Clear(_counts);

    /// <summary>Counts one class.</summary>
    public void Add(int residualClass) => _counts[residualClass]++;

    /// <summary>Counts the class of each byte.</summary>
    /// <exception cref="IndexOutOfRangeException">A byte is not a valid class.</exception>
    public void Add(ReadOnlySpan<byte> classes)
    {
        // Classes repeat often, and increments of one counter form a dependency chain; 4 sets of counters shorten it.
        Span<int> counts = stackalloc int[Sets * SetLength];
        counts.Clear();
        int i = 0;
        for (; i <= classes.Length - Sets; i += Sets)
        {
            counts[classes[i]]++;
            counts[SetLength + classes[i + 1]]++;
            counts[(2 * SetLength) + classes[i + 2]]++;
            counts[(3 * SetLength) + classes[i + 3]]++;
        }

        for (; i < classes.Length; i++)
        {
            counts[classes[i]]++;
        }

        for (int c = 0; c < SetLength; c++)
        {
            int count = counts[c] + counts[SetLength + c] + counts[(2 * SetLength) + c] + counts[(3 * SetLength) + c];
            if (count > 0)
            {
                _counts[c] += count;
            }
        }
    }

    /// <summary>Adds the counts of another histogram.</summary>
    public void Add(ClassHistogram other)
    {
        for (int c = 0; c < _counts.Length; c++)
        {
            _counts[c] += other._counts[c];
        }
    }

    /// <summary>Integers counted.</summary>
    public long Total()
    {
        long total = 0;
        foreach (long count in _counts)
        {
            total += count;
        }

        return total;
    }

    /// <summary>The raw bits of all integers counted.</summary>
    public long RawBits()
    {
        long bits = 0;
        ReadOnlySpan<byte> rawBits = ResidualClasses.RawBits;
        for (int c = ResidualClasses.FirstLarge; c < _counts.Length; c++)
        {
            bits += _counts[c] * rawBits[c];
        }

        return bits;
    }

    /// <summary>The entropy of the classes in bits, excluding raw bits: a lower bound for any code.</summary>
    public double EntropyBits()
    {
        double bits = 0;
        double logTotal = Log2(Total());
        foreach (long count in _counts)
        {
            if (count > 0)
            {
                bits += count * (logTotal - Log2(count));
            }
        }

        return bits;
    }

    private static double Log2(long count) => count < SmallLogs.Length ? SmallLogs[count] : Math.Log2(count);

    /// <summary>The class that occurs most often; the lowest of them.</summary>
    public int Mode()
    {
        int mode = 0;
        for (int c = 1; c < _counts.Length; c++)
        {
            mode = _counts[c] > _counts[mode] ? c : mode;
        }

        return mode;
    }
}
