using System.Runtime.CompilerServices;
using Tsdb.Model.Labels;

namespace Tsdb.Storage.Postings;

/// <summary>Builds the canonical labels of one series after another in place, writing only the pairs that differ or have moved. Not thread-safe.</summary>
/// <remarks>The series of a selector share most of their pairs, and the others often have equal lengths.</remarks>
internal sealed class IncrementalLabels
{
    private (uint Pair, int Start, int End)[] _pairs = new (uint, int, int)[12];
    private byte[] _text = new byte[192];
    private int _previousCount; // pairs of the previous series; those that start at or after _length are intact
    private int _count;
    private int _length;

    /// <summary>The labels added since <see cref="Begin"/>.</summary>
    public ReadOnlySpan<byte> Text => _text.AsSpan(0, _length);

    /// <summary>Starts the next series. A pair must have the same text in all series.</summary>
    public void Begin() => (_previousCount, _count, _length) = (_count, 0, 0);

    /// <summary>Adds a pair if the previous series has left its text in the right place.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryKeep(uint pair)
    {
        if (_count >= _previousCount || _pairs[_count].Pair != pair || _pairs[_count].Start != _length)
        {
            return false;
        }

        _length = _pairs[_count++].End;
        return true;
    }

    /// <summary>Adds a pair with its canonical text, which is empty for a label that is omitted.</summary>
    public void Add(uint pair, ReadOnlySpan<byte> text) => text.CopyTo(Reserve(pair, text.Length));

    /// <summary>Adds a pair, and returns its canonical text.</summary>
    public ReadOnlySpan<byte> Add(uint pair, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        Span<byte> text = Reserve(pair, name.Length + value.Length + 2);
        name.CopyTo(text);
        text[name.Length] = CanonicalLabels.Terminator;
        value.CopyTo(text[(name.Length + 1)..]);
        text[^1] = CanonicalLabels.Terminator;
        return text;
    }

    private Span<byte> Reserve(uint pair, int lengthBytes)
    {
        int start = _length;
        _length += lengthBytes;
        if (_length > _text.Length)
        {
            Array.Resize(ref _text, Math.Max(_length, _text.Length * 2));
        }

        if (_count == _pairs.Length)
        {
            Array.Resize(ref _pairs, _count * 2);
        }

        _pairs[_count++] = (pair, start, _length);
        return _text.AsSpan(start, lengthBytes);
    }
}
