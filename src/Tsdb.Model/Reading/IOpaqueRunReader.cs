namespace Tsdb.Model.Reading;

/// <summary>Reads the opaque values of one series in runs, with the guarantees of <see cref="IHistogramReader"/>. Not thread-safe.</summary>
/// <remarks>A value may be a pair of <see cref="Schema.ShadowedIntegers"/>.</remarks>
internal interface IOpaqueRunReader
{
    /// <summary>Advances to the next run; returns false at the end.</summary>
    /// <param name="fromNs">The reader may skip the samples before this time.</param>
    bool MoveNext(long fromNs);

    /// <summary>The timestamps of the current run; at least one.</summary>
    ReadOnlySpan<long> TimestampsNs { get; }

    /// <summary>Returns the values of the current run, which are decoded at the first call. They are valid until the next <see cref="MoveNext"/>.</summary>
    OpaqueEntries ReadValues();
}

/// <summary>Opaque values as numbers of entries. Entries may repeat, and some may be unused.</summary>
internal readonly ref struct OpaqueEntries(ReadOnlySpan<long> numbers, ReadOnlySpan<byte> bytes, ReadOnlySpan<int> bounds)
{
    /// <summary>The entry of each sample.</summary>
    public ReadOnlySpan<long> Numbers { get; } = numbers;

    /// <summary>The entries, one after the other.</summary>
    public ReadOnlySpan<byte> Bytes { get; } = bytes;

    /// <summary>The start of each entry, and the end of the last. The first is 0.</summary>
    public ReadOnlySpan<int> Bounds { get; } = bounds;

    public int EntryCount => Bounds.Length - 1;

    public ReadOnlySpan<byte> EntryAt(int number) => Bytes[Bounds[number]..Bounds[number + 1]];

    /// <summary>Returns the size in bytes of the values of all samples.</summary>
    public long SumLengths()
    {
        long lengthBytes = 0;
        foreach (long number in Numbers)
        {
            lengthBytes += Bounds[(int)number + 1] - Bounds[(int)number];
        }

        return lengthBytes;
    }
}
