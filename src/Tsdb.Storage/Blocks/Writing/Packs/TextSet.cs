using System.Buffers.Binary;
using System.IO.Hashing;
using Tsdb.Model.Collections;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Writing.Packs;

/// <summary>Numbers distinct texts in the order of their appearance. The empty text has the number 0. Not thread-safe.</summary>
/// <remarks>Texts that appear in ascending order are neither hashed nor sorted.</remarks>
internal sealed class TextSet
{
    private const int PrefixBytes = 7; // of a sort key, whose last byte tells a text that ends from one that goes on

    private readonly PayloadBuilder _bytes = new();
    private readonly List<int> _bounds = [0, 0];
    private HashIndex? _index; // null while the texts ascend

    public int Count => _bounds.Count - 1;

    public ReadOnlySpan<byte> this[int number] => _bytes.Payload[_bounds[number].._bounds[number + 1]];

    public int GetOrAdd(ReadOnlySpan<byte> text)
    {
        if (text.IsEmpty)
        {
            return 0;
        }

        if (_index is null && text.SequenceCompareTo(this[Count - 1]) > 0)
        {
            return Add(text);
        }

        _index ??= CreateIndex();
        uint hash = HashOf(text);
        HashIndex.Candidates candidates = _index.Find(hash);
        while (candidates.TryNext(out uint number))
        {
            if (this[(int)number].SequenceEqual(text))
            {
                return (int)number;
            }
        }

        _index.Add(hash, (uint)Count);
        return Add(text);
    }

    /// <summary>Returns the numbers in the bytewise order of their texts.</summary>
    /// <remarks>Sorts a few bytes at a time as integers, which is several times as fast as comparing scattered texts.</remarks>
    public int[] Sort()
    {
        int[] numbers = [.. Enumerable.Range(0, Count)];
        if (_index is null)
        {
            return numbers;
        }

        ulong[] keys = new ulong[Count];
        var ties = new Stack<(int Start, int End, int Depth)>([(0, Count, 0)]);
        while (ties.TryPop(out (int Start, int End, int Depth) tie))
        {
            for (int i = tie.Start; i < tie.End; i++)
            {
                keys[i] = KeyOf(this[numbers[i]][tie.Depth..]);
            }

            Array.Sort(keys, numbers, tie.Start, tie.End - tie.Start);
            for (int start = tie.Start, end = start + 1; end <= tie.End; end++)
            {
                if (end < tie.End && keys[end] == keys[start])
                {
                    continue;
                }

                if (end - start > 1)
                {
                    ties.Push((start, end, tie.Depth + PrefixBytes));
                }

                start = end;
            }
        }

        return numbers;
    }

    private int Add(ReadOnlySpan<byte> text)
    {
        _bytes.Write(text);
        _bounds.Add(_bytes.LengthBytes);
        return Count - 1;
    }

    private HashIndex CreateIndex()
    {
        var index = new HashIndex();
        for (int number = 1; number < Count; number++)
        {
            index.Add(HashOf(this[number]), (uint)number);
        }

        return index;
    }

    private static uint HashOf(ReadOnlySpan<byte> text) => (uint)XxHash3.HashToUInt64(text);

    private static ulong KeyOf(ReadOnlySpan<byte> text)
    {
        Span<byte> key = stackalloc byte[sizeof(ulong)];
        key.Clear();
        text[..Math.Min(text.Length, PrefixBytes)].CopyTo(key);
        key[PrefixBytes] = (byte)Math.Min(text.Length, PrefixBytes + 1);
        return BinaryPrimitives.ReadUInt64BigEndian(key);
    }
}
