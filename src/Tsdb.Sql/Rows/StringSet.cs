using System.Runtime.InteropServices;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Rows;

/// <summary>Gives equal strings the same code.</summary>
internal sealed class StringSet(BatchMemory memory, Checkpoint checkpoint)
{
    private readonly HashChains _chains = new(memory);

    public StringTable Strings { get; } = new(memory);

    /// <summary>Returns the code of a string; -1 if it is new and not to be added.</summary>
    public int CodeOf(ReadOnlySpan<byte> text, bool adds)
    {
        checkpoint.Pass(text.Length / sizeof(long));
        int hash = HashOf(text);
        for (int code = _chains.First(hash); code >= 0; code = _chains.Next(code))
        {
            if (text.SequenceEqual(Strings[code]))
            {
                return code;
            }
        }

        if (!adds)
        {
            return -1;
        }

        Strings.Add(text);
        return _chains.Add(hash);
    }

    private static int HashOf(ReadOnlySpan<byte> text)
    {
        long hash = text.Length;
        if (text.Length < sizeof(long))
        {
            foreach (byte part in text)
            {
                hash = (hash << 8) | part;
            }

            return (int)HashChains.Mix(0, hash);
        }

        for (int i = 0; i < text.Length - sizeof(long); i += sizeof(long))
        {
            hash = HashChains.Mix(hash, MemoryMarshal.Read<long>(text[i..]));
        }

        return (int)HashChains.Mix(hash, MemoryMarshal.Read<long>(text[^sizeof(long)..]));
    }
}
