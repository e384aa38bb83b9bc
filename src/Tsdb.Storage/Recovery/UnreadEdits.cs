using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Recovery;

/// <summary>The unreadable byte ranges of a MANIFEST. Most of their bytes are intact, so they still reveal which blocks they referred to. Single use.</summary>
internal sealed class UnreadEdits
{
    private readonly List<byte[]> _ranges = [];

    /// <summary>Adds bytes between two edits, or after the last one.</summary>
    public void Add(ReadOnlySpan<byte> range)
    {
        if (range.Length >= BlockId.LengthBytes)
        {
            _ranges.Add(range.ToArray());
        }
    }

    /// <summary>Returns true if an unreadable edit mentions a block. Tolerates one corrupt byte in the id.</summary>
    public bool Mentions(BlockId block)
    {
        byte[] id = new byte[BlockId.LengthBytes];
        block.Write(id);
        return _ranges.Exists(range => Contains(range, id));
    }

    private static bool Contains(ReadOnlySpan<byte> range, ReadOnlySpan<byte> id)
    {
        for (int offset = 0; offset <= range.Length - id.Length; offset++)
        {
            int differing = 0;
            for (int i = 0; i < id.Length && differing < 2; i++)
            {
                differing += range[offset + i] == id[i] ? 0 : 1;
            }

            if (differing < 2)
            {
                return true;
            }
        }

        return false;
    }
}
