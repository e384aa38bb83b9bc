using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Tsdb.Model.Collections;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Rows;

/// <summary>Gives equal strings the same word. A short string is its own word, without a lookup. That of any other is negative, and holds its code.</summary>
internal sealed class StringSet(BatchMemory memory, Checkpoint checkpoint)
{
    private const int SparseFactor = 4; // with fewer of its strings, the CPU cannot foresee the reads of a table

    private readonly HashChains _chains = new(memory);
    private readonly StringTable _strings = new(memory);
    private long[] _words = [];
    private int[] _longOnes = [];
    private int[] _hashes = [];

    /// <summary>Returns a number that is the same for equal strings of any table.</summary>
    public static long HashOf(StringTable strings, int code) => strings.TryPack(code, out long word) ? word : HashOfLong(strings[code]);

    /// <summary>Returns the words of some strings of a table, valid until the next call. One that is new and not to be added gets an unused word.</summary>
    public ReadOnlySpan<long> WordsOf(StringTable strings, ReadOnlySpan<int> codes, bool adds)
    {
        Span<long> words = memory.Reserve(ref _words, codes.Length);
        Span<int> longOnes = memory.Reserve(ref _longOnes, codes.Length);
        int count = 0;
        for (int i = 0; i < codes.Length; i++)
        {
            longOnes[count] = i;
            count += strings.TryPack(codes[i], out words[i]) ? 0 : 1;
        }

        longOnes = longOnes[..count];
        foreach (int i in codes.Length < strings.Count / SparseFactor ? longOnes : [])
        {
            CpuCache.Prefetch(in MemoryMarshal.GetReference(strings[codes[i]]));
        }

        Span<int> hashes = memory.Reserve(ref _hashes, count);
        for (int i = 0; i < count; i++)
        {
            ReadOnlySpan<byte> text = strings[codes[longOnes[i]]];
            checkpoint.Pass(text.Length / sizeof(long));
            hashes[i] = HashOfLong(text);
        }

        for (int i = 0; i < count; i++)
        {
            _chains.PrefetchAfter(hashes, i);
            words[longOnes[i]] = long.MinValue | (uint)CodeOf(strings[codes[longOnes[i]]], hashes[i], adds);
        }

        return words;
    }

    /// <summary>Adds the string of a word to a table, and returns its code there.</summary>
    public int CopyTo(StringTable target, long word)
    {
        if (word < 0)
        {
            return target.Add(_strings[(int)word]);
        }

        Span<byte> packed = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(packed, word);
        return target.Add(packed[..packed[^1]]);
    }

    private static int HashOfLong(ReadOnlySpan<byte> text)
    {
        long hash = text.Length;
        for (int i = 0; i < text.Length - sizeof(long); i += sizeof(long))
        {
            hash = HashChains.Mix(hash, MemoryMarshal.Read<long>(text[i..]));
        }

        return (int)HashChains.Mix(hash, MemoryMarshal.Read<long>(text[^sizeof(long)..]));
    }

    private int CodeOf(ReadOnlySpan<byte> text, int hash, bool adds)
    {
        for (int code = _chains.First(hash); code >= 0; code = _chains.Next(code))
        {
            if (text.SequenceEqual(_strings[code]))
            {
                return code;
            }
        }

        if (!adds)
        {
            return -1;
        }

        _strings.Add(text);
        return _chains.Add(hash);
    }
}
