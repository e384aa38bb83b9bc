using System.Runtime.InteropServices;
using Tsdb.Model.Collections;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Rows;

/// <summary>Gives equal strings the same code.</summary>
internal sealed class StringSet(BatchMemory memory, Checkpoint checkpoint)
{
    private const int SparseFactor = 4; // with fewer of its strings, the CPU cannot foresee the reads of a table

    private readonly HashChains _chains = new(memory);
    private int[] _found = [];

    public StringTable Strings { get; } = new(memory);

    public static int HashOf(ReadOnlySpan<byte> text)
    {
        long hash = text.Length;
        if (text.Length < sizeof(long))
        {
            // The reads overlap, so that no loop depends on the length.
            long word = text.Length >= sizeof(uint) ? MemoryMarshal.Read<uint>(text) | ((long)MemoryMarshal.Read<uint>(text[^sizeof(uint)..]) << 32)
                : text.IsEmpty ? 0
                : text[0] | (text[text.Length / 2] << 8) | (text[^1] << 16);
            return (int)HashChains.Mix(HashChains.Mix(0, hash), word);
        }

        for (int i = 0; i < text.Length - sizeof(long); i += sizeof(long))
        {
            hash = HashChains.Mix(hash, MemoryMarshal.Read<long>(text[i..]));
        }

        return (int)HashChains.Mix(hash, MemoryMarshal.Read<long>(text[^sizeof(long)..]));
    }

    /// <summary>Returns the code here of each string with a code of another table; -1 if it is new and not to be added. Valid until the next call.</summary>
    public ReadOnlySpan<int> CodesOf(StringTable strings, ReadOnlySpan<int> codes, bool adds)
    {
        Span<int> found = memory.Reserve(ref _found, codes.Length); // first their hashes
        foreach (int code in codes.Length < strings.Count / SparseFactor ? codes : [])
        {
            CpuCache.Prefetch(in MemoryMarshal.GetReference(strings[code]));
        }

        for (int i = 0; i < codes.Length; i++)
        {
            ReadOnlySpan<byte> text = strings[codes[i]];
            checkpoint.Pass(text.Length / sizeof(long));
            found[i] = HashOf(text);
        }

        for (int i = 0; i < codes.Length; i++)
        {
            _chains.PrefetchAfter(found, i);
            found[i] = CodeOf(strings[codes[i]], found[i], adds);
        }

        return found;
    }

    private int CodeOf(ReadOnlySpan<byte> text, int hash, bool adds)
    {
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
}
