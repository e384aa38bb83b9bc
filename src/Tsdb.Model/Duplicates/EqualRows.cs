using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Tsdb.Model.Duplicates;

/// <summary>Numbers the identical rows of one request or file, which <see cref="RowRule.Keep"/> must tell from repetitions. Not thread-safe.</summary>
/// <param name="reserveMemory">Called with the bytes by which it grows; null for no budget.</param>
internal sealed class EqualRows(Action<long>? reserveMemory = null)
{
    private const int EntryBytes = 28;

    private readonly Dictionary<ulong, int> _counts = [];

    /// <summary>Adds a value to a hash of 64 bits. The 32 bits of <see cref="HashCode"/> would collide among 100,000 rows.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ulong Mix(ulong hash, ulong value)
    {
        ulong mixed = (hash ^ (hash >> 32)) * 0x9E3779B97F4A7C15;
        mixed = (mixed ^ (mixed >> 29) ^ value) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 32)) * 0x94D049BB133111EB;
        return mixed ^ (mixed >> 29);
    }

    /// <summary>Hashes bytes. This assembly has no package for that, since every client loads it.</summary>
    public static ulong HashOf(ReadOnlySpan<byte> bytes)
    {
        ulong hash = (ulong)bytes.Length;
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            hash = Mix(hash, MemoryMarshal.Read<ulong>(bytes));
        }

        ulong rest = 0;
        foreach (byte next in bytes)
        {
            rest = (rest << 8) | next;
        }

        return Mix(hash, rest);
    }

    /// <summary>Counts a row by a hash of its key and content, and returns how many there were before it.</summary>
    public int Next(ulong row)
    {
        int capacity = _counts.Capacity;
        int before = CollectionsMarshal.GetValueRefOrAddDefault(_counts, row, out _)++;
        if (_counts.Capacity > capacity)
        {
            reserveMemory?.Invoke((long)EntryBytes * (_counts.Capacity - capacity));
        }

        return before;
    }
}
