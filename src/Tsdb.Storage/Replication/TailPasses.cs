using Tsdb.Model.Schema;

namespace Tsdb.Storage.Replication;

/// <summary>Assigns each sample of a WAL tail to a merge pass. A wide integer's float and copies get the same pass, which fits in memory.</summary>
/// <remarks>
/// These samples can be far apart in the tail, and have only their time in common. Other samples come first, because a copy must not replace that of a
/// float which is still to be overwritten. Strings come last, because an integer would replace them.
/// </remarks>
/// <param name="maxWideSamples">The average number of samples in a wide pass.</param>
internal sealed class TailPasses(int maxWideSamples)
{
    private long _wideSamples;
    private bool _hasCopies;
    private bool _hasStrings;

    /// <summary>The number of passes; 1 for a tail without wide integers.</summary>
    public int Count => 1 + WideCount + (_hasCopies && _hasStrings ? 1 : 0);

    private int WideCount => _hasCopies ? 1 + (int)((_wideSamples - 1) / maxWideSamples) : 0;

    /// <summary>Returns true if a pass has wide integers, which are merged together at its end.</summary>
    public bool IsWide(int pass) => pass >= 1 && pass <= WideCount;

    /// <summary>Call for each sample before the first pass.</summary>
    public void Add(double value, ReadOnlySpan<byte> encoded)
    {
        _wideSamples += IsWide(value, encoded) ? 1 : 0;
        _hasCopies |= OpaqueValue.IsInteger(encoded);
        _hasStrings |= encoded.StartsWith(OpaqueValue.TextTag);
    }

    /// <summary>Returns the pass of a sample, from 0.</summary>
    public int Of(long timestampNs, double value, ReadOnlySpan<byte> encoded)
    {
        if (_hasCopies && IsWide(value, encoded))
        {
            return 1 + (int)((uint)HashCode.Combine(timestampNs) % WideCount);
        }

        return encoded.StartsWith(OpaqueValue.TextTag) ? Count - 1 : 0;
    }

    private static bool IsWide(double value, ReadOnlySpan<byte> encoded) =>
        encoded.IsEmpty ? Math.Abs(value) >= OpaqueValue.WideInteger : OpaqueValue.IsInteger(encoded);
}
