using System.Numerics;
using System.Runtime.CompilerServices;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Tables.Values;

namespace Tsdb.Tables.Batches;

/// <summary>Owns the buffers of one operator, and charges them to a budget. Disposing it releases all of them.</summary>
/// <remarks>A scan that runs ahead shares it with its consumer, so different buffers may grow on different threads.</remarks>
/// <param name="budget">The query's budget; null for a small result, or for a copy of what is already charged.</param>
/// <param name="isPooled">False for a result, which stays readable after its query.</param>
internal sealed class BatchMemory(QueryBudget? budget, bool isPooled = true) : IDisposable
{
    private const int MinBytes = 32;
    private const int MinPooledLength = 256;

    private readonly Dictionary<Array, Action<Array>> _rented = []; // with the function that returns each; guarded by itself
    private long _heldBytes;

    public long HeldBytes => Volatile.Read(ref _heldBytes);

    /// <summary>Returns memory that needs no disposal.</summary>
    public static BatchMemory Uncharged() => new(budget: null, isPooled: false);

    /// <summary>Charges other objects that live as long as the buffers.</summary>
    public void Take(long bytes)
    {
        budget?.Take(bytes);
        Interlocked.Add(ref _heldBytes, bytes);
    }

    /// <summary>Makes an array at least this long, and returns that many elements. Only the first <paramref name="kept"/> are initialized.</summary>
    public Span<T> Reserve<T>(ref T[] array, long length, int kept = 0)
        where T : unmanaged
    {
        if (array.Length < length)
        {
            array = Grow(array, length, kept);
        }

        return array.AsSpan(0, (int)length);
    }

    public void Dispose()
    {
        foreach ((Array array, Action<Array> giveBack) in _rented)
        {
            giveBack(array);
        }

        budget?.Give(_heldBytes);
        _rented.Clear();
        _heldBytes = 0;
    }

    private T[] Grow<T>(T[] old, long length, int kept)
        where T : unmanaged
    {
        if (length > Array.MaxLength)
        {
            throw new StatementException("a column of one series exceeds 2 GiB: request the result in chunks, or select a shorter time range");
        }

        long wanted = isPooled ? (long)BitOperations.RoundUpToPowerOf2((ulong)length) : Math.Max(length, 2L * old.Length);
        int capacity = (int)Math.Clamp(wanted, MinBytes / Unsafe.SizeOf<T>(), Array.MaxLength);
        Take((long)(capacity - old.Length) * Unsafe.SizeOf<T>());
        bool rents = isPooled && capacity >= MinPooledLength;
        T[] grown = rents ? LargeArrays.Rent<T>(capacity) : GC.AllocateUninitializedArray<T>(capacity);
        old.AsSpan(0, kept).CopyTo(grown);
        if (rents)
        {
            lock (_rented)
            {
                _rented.Add(grown, static array => LargeArrays.Return((T[])array));
                if (_rented.Remove(old))
                {
                    LargeArrays.Return(old);
                }
            }
        }

        return grown;
    }
}
