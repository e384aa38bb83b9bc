using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>Interns byte strings, assigning ids in insertion order. Reuses its memory after <see cref="Clear"/>. Not thread-safe.</summary>
internal sealed class DistinctTexts
{
    private readonly List<int> _ends = []; // by id: the end offset in _bytes
    private readonly List<uint> _hashes = []; // by number
    private byte[] _bytes = new byte[1024];
    private int[] _slots = new int[256]; // open addressing by hash: number + 1, 0 = free; at most half are used

    public int Count => _ends.Count;

    /// <summary>The total length of all strings.</summary>
    public int LengthBytes => Count == 0 ? 0 : _ends[^1];

    /// <summary>The string of a number.</summary>
    public ReadOnlySpan<byte> this[int number]
    {
        get
        {
            int start = number == 0 ? 0 : _ends[number - 1];
            return _bytes.AsSpan(start, _ends[number] - start);
        }
    }

    /// <summary>The number of a string, which is added if it is new.</summary>
    public int GetOrAdd(ReadOnlySpan<byte> text)
    {
        uint hash = (uint)XxHash3.HashToUInt64(text);
        int slot = (int)hash & (_slots.Length - 1);
        for (; _slots[slot] != 0; slot = (slot + 1) & (_slots.Length - 1))
        {
            int number = _slots[slot] - 1;
            if (_hashes[number] == hash && this[number].SequenceEqual(text))
            {
                return number;
            }
        }

        _slots[slot] = Count + 1;
        Append(text, hash);
        return Count - 1;
    }

    public void Clear()
    {
        _ends.Clear();
        _hashes.Clear();
        Array.Clear(_slots);
    }

    private void Append(ReadOnlySpan<byte> text, uint hash)
    {
        int start = LengthBytes;
        if (_bytes.Length - start < text.Length)
        {
            Array.Resize(ref _bytes, Math.Max(checked(start + text.Length), _bytes.Length * 2));
        }

        text.CopyTo(_bytes.AsSpan(start));
        _ends.Add(start + text.Length);
        _hashes.Add(hash);
        if (Count * 2 > _slots.Length)
        {
            Grow();
        }
    }

    private void Grow()
    {
        _slots = new int[_slots.Length * 2];
        ReadOnlySpan<uint> hashes = CollectionsMarshal.AsSpan(_hashes);
        for (int number = 0; number < hashes.Length; number++)
        {
            int slot = (int)hashes[number] & (_slots.Length - 1);
            while (_slots[slot] != 0)
            {
                slot = (slot + 1) & (_slots.Length - 1);
            }

            _slots[slot] = number + 1;
        }
    }
}
