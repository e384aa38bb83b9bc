using Tsdb.Storage.Blocks.Writing.Files;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>Reads the output of a <see cref="SortedTextWriter"/>, starting at a restart point. Not thread-safe.</summary>
/// <param name="reader">The input. The caller may read other data from it between strings.</param>
internal sealed class SortedTextReader(ScratchReader reader)
{
    private byte[] _text = new byte[64];
    private int _length;

    /// <summary>The string read last, valid until the next call of <see cref="Read"/>.</summary>
    public ReadOnlySpan<byte> Current => _text.AsSpan(0, _length);

    /// <summary>Reads the next string.</summary>
    public void Read()
    {
        int shared = reader.ReadCount();
        ReadOnlySpan<byte> suffix = reader.Read(reader.ReadCount());
        if (_text.Length < shared + suffix.Length)
        {
            Array.Resize(ref _text, (shared + suffix.Length) * 2);
        }

        suffix.CopyTo(_text.AsSpan(shared));
        _length = shared + suffix.Length;
    }
}
