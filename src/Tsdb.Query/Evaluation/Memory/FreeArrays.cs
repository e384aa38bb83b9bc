using System.Numerics;

namespace Tsdb.Query.Evaluation.Memory;

/// <summary>A pool of arrays shared by all queries. Safe for concurrent use.</summary>
/// <remarks>
/// The runtime's shared pool keeps only a few dozen arrays per size, but a query over 1,000 series needs 1,000 columns at a time. Without pooling they would
/// dominate query allocations and cause page faults. Each full GC releases the arrays that were unused since the previous one.
/// </remarks>
internal sealed class FreeArrays<T>
    where T : unmanaged
{
    /// <summary>The minimum length of a pooled array. Allocating a shorter one is faster than taking the lock.</summary>
    public const int MinLength = 1 << SmallestClass;

    /// <summary>The maximum length of a pooled array.</summary>
    public const int MaxLength = 1 << LargestClass;

    private const int SmallestClass = 4;
    private const int LargestClass = 19;
    private const long MaxBytes = 16L << 20; // total size of free arrays

    private readonly Lock _gate = new(); // guards the fields below
    private readonly Stack<T[]>[] _free = new Stack<T[]>[LargestClass - SmallestClass + 1]; // indexed by log2 of the length
    private readonly int[] _unneeded = new int[LargestClass - SmallestClass + 1];           // minimum free count since the last full GC
    private long _bytes;

    private FreeArrays()
    {
        for (int i = 0; i < _free.Length; i++)
        {
            _free[i] = new Stack<T[]>();
        }

        FullCollection.Observe(Trim);
    }

    /// <summary>The process-wide pool.</summary>
    public static FreeArrays<T> Shared { get; } = new();

    /// <summary>Rents an uninitialized array of at least the given length, which must not exceed <see cref="MaxLength"/>.</summary>
    public T[] Rent(int length)
    {
        int index = IndexOf(length);
        lock (_gate)
        {
            if (_free[index].TryPop(out T[]? array))
            {
                _unneeded[index] = Math.Min(_unneeded[index], _free[index].Count);
                _bytes -= BytesOf(index);
                return array;
            }
        }

        return GC.AllocateUninitializedArray<T>(1 << (index + SmallestClass));
    }

    /// <summary>Returns an array that is no longer referenced.</summary>
    public void Return(T[] array)
    {
        int index = IndexOf(array.Length);
        lock (_gate)
        {
            if (_bytes + BytesOf(index) <= MaxBytes)
            {
                _free[index].Push(array);
                _bytes += BytesOf(index);
            }
        }
    }

    private void Trim()
    {
        lock (_gate)
        {
            for (int i = 0; i < _free.Length; i++)
            {
                for (; _unneeded[i] > 0; _unneeded[i]--)
                {
                    _free[i].Pop();
                    _bytes -= BytesOf(i);
                }

                _unneeded[i] = _free[i].Count;
            }
        }
    }

    private static int IndexOf(int length) => BitOperations.Log2((uint)Math.Max(length, MinLength) - 1) + 1 - SmallestClass;

    private static unsafe long BytesOf(int index) => (long)sizeof(T) << (index + SmallestClass);
}
