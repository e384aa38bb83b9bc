using Tsdb.Storage.Blocks.Writing.Files;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>Writes ascending byte strings with prefix compression: shared prefix length (varint), suffix length (varint), suffix. Not thread-safe.</summary>
/// <param name="file">The output file.</param>
internal sealed class SortedTextWriter(ScratchFile file)
{
    private byte[] _previous = new byte[256];
    private int _previousLength;

    /// <summary>Makes the next string a restart point, stored in full.</summary>
    public void Restart() => _previousLength = 0;

    /// <summary>Adds the next string.</summary>
    public void Write(ReadOnlySpan<byte> text)
    {
        int shared = text.CommonPrefixLength(_previous.AsSpan(0, _previousLength));
        ReadOnlySpan<byte> suffix = text[shared..];
        file.WriteVarint((uint)shared);
        file.WriteVarint((uint)suffix.Length);
        file.Write(suffix);
        if (_previous.Length < text.Length)
        {
            Array.Resize(ref _previous, text.Length * 2);
        }

        suffix.CopyTo(_previous.AsSpan(shared));
        _previousLength = text.Length;
    }
}
