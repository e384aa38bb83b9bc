using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Lookup;

/// <summary>Reads symbols by id. Ascending ids are cheapest, because reading resumes at the last position. Not thread-safe.</summary>
internal sealed class SymbolReader(SymbolsSection symbols)
{
    private byte[] _text = new byte[64];
    private int _length;
    private int _position; // the offset of the next symbol
    private uint _next = uint.MaxValue; // the id of the symbol at _position

    /// <summary>The symbol's bytes, valid until the next call.</summary>
    /// <param name="symbol">A number below the count.</param>
    public ReadOnlySpan<byte> Read(uint symbol)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(symbol, (uint)symbols.Count);
        if (_next != 0 && symbol == _next - 1)
        {
            return _text.AsSpan(0, _length);
        }

        uint restart = symbol / symbols.RestartInterval;
        bool canResume = _next <= symbol && _next > restart * symbols.RestartInterval;
        SectionCursor cursor = canResume ? symbols.CursorAt(_position) : symbols.CursorAtRestart(restart);
        uint current = canResume ? _next : restart * symbols.RestartInterval;
        _length = canResume ? _length : 0;
        for (; current <= symbol; current++)
        {
            ReadNext(ref cursor);
        }

        _next = current;
        _position = cursor.Position;
        return _text.AsSpan(0, _length);
    }

    private void ReadNext(ref SectionCursor cursor)
    {
        int shared = cursor.ReadCount(_length);
        ReadOnlySpan<byte> suffix = cursor.ReadBytes(cursor.ReadCount(cursor.Remaining));
        if (shared + suffix.Length > _text.Length)
        {
            Array.Resize(ref _text, Math.Max(shared + suffix.Length, _text.Length * 2));
        }

        suffix.CopyTo(_text.AsSpan(shared));
        _length = shared + suffix.Length;
    }
}
