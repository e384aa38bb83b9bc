using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.Storage.Replication;

/// <summary>Assigns the last version of each sample of a WAL tail to a merge pass. Not thread-safe.</summary>
/// <remarks>
/// A wide integer's float and copies, and a string that shadows it, get the same pass, which fits in memory. They can be far apart in the tail, and have only
/// their time in common. Other samples come first, because a copy must not replace that of a float which is still to be overwritten.
/// </remarks>
/// <param name="maxWideBytes">The average memory of the samples in a wide pass.</param>
internal sealed class TailPasses(int maxWideBytes)
{
    /// <summary>The approximate memory of a sample, without its opaque value.</summary>
    public const int SampleBytes = 64;

    private readonly TailOverwrites _overwrites = new();
    private readonly TailOverwrites _integerOverwrites = new(); // a string only shadows an integer
    private readonly HashSet<(LabelSet Series, long TimestampNs)> _shadowed = []; // the integers whose last string is still to come in this pass
    private long _wideBytes;
    private bool _hasCopies;

    /// <summary>The number of passes; 1 for a tail without wide integers. All but the first have wide integers, which are merged together at the end.</summary>
    public int Count => 1 + WideCount;

    private int WideCount => _hasCopies ? 1 + (int)((_wideBytes - 1) / maxWideBytes) : 0;

    /// <summary>Call for each sample before the first pass.</summary>
    public void Add(LabelSet series, long timestampNs, double value, ReadOnlySpan<byte> encoded)
    {
        _overwrites.Add(series, timestampNs);
        bool mayShadow = encoded.StartsWith(OpaqueValue.TextTag) && _integerOverwrites.Spans(series, timestampNs);
        _wideBytes += mayShadow || IsWide(value, encoded) ? SampleBytes + encoded.Length : 0;
        if (OpaqueValue.IsInteger(encoded))
        {
            _integerOverwrites.Add(series, timestampNs);
            _hasCopies = true;
        }
    }

    /// <summary>Call for each sample in each pass. Returns its pass, from 0; null if the tail overwrites it.</summary>
    public int? Next(LabelSet series, long timestampNs, double value, ReadOnlySpan<byte> encoded)
    {
        bool isFollowed = _overwrites.IsOverwritten(series, timestampNs);
        bool isInteger = OpaqueValue.IsInteger(encoded);
        if (isInteger ? _integerOverwrites.IsOverwritten(series, timestampNs) : isFollowed)
        {
            return null;
        }

        if (isInteger && isFollowed)
        {
            _shadowed.Add((series, timestampNs));
        }

        bool shadows = encoded.StartsWith(OpaqueValue.TextTag) && _shadowed.Remove((series, timestampNs));
        return shadows || (_hasCopies && IsWide(value, encoded)) ? 1 + (int)((uint)HashCode.Combine(timestampNs) % WideCount) : 0;
    }

    /// <summary>Starts another pass.</summary>
    public void Rewind()
    {
        _overwrites.Rewind();
        _integerOverwrites.Rewind();
    }

    private static bool IsWide(double value, ReadOnlySpan<byte> encoded) =>
        encoded.IsEmpty ? Math.Abs(value) >= OpaqueValue.WideInteger : OpaqueValue.IsInteger(encoded);
}
