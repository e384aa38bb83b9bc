using Tsdb.Codecs.Bits;
using Tsdb.Model.Labels;

namespace Tsdb.Storage.Head.Series;

/// <summary>Encodes canonical labels as the varint numbers of their <c>name=value</c> pairs, adding new symbols and pairs. Writer only.</summary>
/// <remarks>
/// Consecutive series, such as the fields of one line, share most labels at the same positions. Comparing a label with the previous series saves three lookups.
/// </remarks>
internal sealed class LabelSetEncoder(SeriesSymbols symbols, LabelPairTable pairs)
{
    private byte[] _encoded = new byte[64];
    private byte[] _last = new byte[256]; // the canonical labels encoded last
    private Label[] _lastLabels = new Label[16];
    private int _lastCount;

    /// <summary>Encodes a label set. The result is valid until the next call.</summary>
    public ReadOnlySpan<byte> Encode(ReadOnlySpan<byte> canonicalLabels)
    {
        Prefetch(canonicalLabels);
        ReadOnlySpan<byte> rest = canonicalLabels;
        int length = 0;
        int count = 0;
        while (!rest.IsEmpty)
        {
            Label label = NextLabel(ref rest, count, canonicalLabels.Length);
            EnsureCapacity(length, count);
            length += Varint.Write(_encoded.AsSpan(length), label.Pair);
            _lastLabels[count++] = label;
        }

        _lastCount = count;
        SavePrevious(canonicalLabels);
        return _encoded.AsSpan(0, length);
    }

    /// <summary>Re-encodes a label set given as the pair numbers of another table. The result is valid until the next call.</summary>
    public ReadOnlySpan<byte> Encode(ReadOnlySpan<byte> formerPairs, Renumbering renumbering)
    {
        int length = 0;
        for (int position = 0; position < formerPairs.Length;)
        {
            Varint.TryReadUInt32(formerPairs, ref position, out uint pair);
            EnsureCapacity(length, count: 0);
            length += Varint.Write(_encoded.AsSpan(length), renumbering.Find(pair));
        }

        return _encoded.AsSpan(0, length);
    }

    // With many series, cache misses in the lookup tables dominate the cost of adding one, unless they are prefetched together.
    private void Prefetch(ReadOnlySpan<byte> canonicalLabels)
    {
        for (int index = 0; !canonicalLabels.IsEmpty; index++)
        {
            if (MatchesPrevious(canonicalLabels, index))
            {
                canonicalLabels = canonicalLabels[_lastLabels[index].LengthBytes..];
            }
            else
            {
                symbols.Prefetch(CanonicalLabels.TakeFirst(ref canonicalLabels).Value);
            }
        }
    }

    private Label NextLabel(ref ReadOnlySpan<byte> rest, int index, int totalBytes)
    {
        int start = totalBytes - rest.Length;
        if (MatchesPrevious(rest, index))
        {
            Label last = _lastLabels[index];
            rest = rest[last.LengthBytes..];
            return last with { Start = start };
        }

        LabelView label = CanonicalLabels.TakeFirst(ref rest);
        uint pair = pairs.GetOrAdd(symbols.GetOrAdd(label.Name), symbols.GetOrAdd(label.Value));
        return new Label(pair, start, totalBytes - rest.Length - start);
    }

    private bool MatchesPrevious(ReadOnlySpan<byte> rest, int index) =>
        index < _lastCount && rest.StartsWith(_last.AsSpan(_lastLabels[index].Start, _lastLabels[index].LengthBytes));

    private void EnsureCapacity(int length, int count)
    {
        if (length + Varint.MaxLength32 > _encoded.Length)
        {
            Array.Resize(ref _encoded, _encoded.Length * 2);
        }

        if (count == _lastLabels.Length)
        {
            Array.Resize(ref _lastLabels, count * 2);
        }
    }

    private void SavePrevious(ReadOnlySpan<byte> canonicalLabels)
    {
        if (canonicalLabels.Length > _last.Length)
        {
            _last = new byte[canonicalLabels.Length * 2];
        }

        canonicalLabels.CopyTo(_last);
    }

    private readonly record struct Label(uint Pair, int Start, int LengthBytes);
}
