using System.Buffers;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using Tsdb.Codecs.Decimals;
using Tsdb.Model.Collections;
using Tsdb.Model.Reading;

namespace Tsdb.Codecs.Columns;

/// <summary>
/// A lossless in-memory representation of frequently read values. Integers and short decimals in a narrow range take 1, 2 or 4 bytes instead of 8, and are read
/// several times faster than any codec decodes. Immutable and thread-safe.
/// </summary>
internal sealed class PackedValues
{
    private const int MaxDecimals = 4; // beyond this, the division outweighs the space saved
    private const int ProbeCount = 16;

    // At this magnitude a double's ULP is 1, so ORing an integer into its low bits adds that integer.
    private const long Anchor = 1L << 52;
    private const ulong AnchorBits = 0x4330_0000_0000_0000;

    private readonly byte[] _packed;
    private readonly int _width;
    private readonly double _shift; // the anchor minus the smallest integer
    private readonly double _divisor;

    private PackedValues(byte[] packed, int width, long smallest = 0, double divisor = 1)
    {
        _packed = packed;
        _width = width;
        _shift = Anchor - smallest;
        _divisor = divisor;
    }

    /// <summary>The number of values.</summary>
    public int Count => _packed.Length / _width;

    /// <summary>The packed size in bytes.</summary>
    public int LengthBytes => _packed.Length;

    /// <inheritdoc cref="ColumnRun.AreSmallIntegers"/>
    public bool AreSmallIntegers { get; private init; }

    /// <summary>Packs values.</summary>
    public static PackedValues Of(ReadOnlySpan<double> values)
    {
        long[] integers = ArrayPool<long>.Shared.Rent(values.Length);
        try
        {
            return TryPack(values, integers.AsSpan(0, values.Length)) ?? new PackedValues(MemoryMarshal.AsBytes(values).ToArray(), sizeof(double));
        }
        finally
        {
            ArrayPool<long>.Shared.Return(integers);
        }
    }

    /// <summary>Fills a span with unpacked values.</summary>
    /// <param name="from">The index of the first value.</param>
    /// <param name="values">Receives the values.</param>
    public void CopyTo(int from, Span<double> values)
    {
        ReadOnlySpan<byte> packed = _packed.AsSpan(from * _width, values.Length * _width);
        switch (_width)
        {
            case sizeof(byte): Widen(packed, values); break;
            case sizeof(ushort): Widen(MemoryMarshal.Cast<byte, ushort>(packed), values); break;
            case sizeof(uint): Widen(MemoryMarshal.Cast<byte, uint>(packed), values); break;
            default: MemoryMarshal.Cast<byte, double>(packed).CopyTo(values); break;
        }

        if (_divisor != 1)
        {
            Divide(values, _divisor);
        }
    }

    /// <summary>Prefetches the last values into the CPU cache.</summary>
    internal void PrefetchEnd() => CpuCache.Prefetch(in MemoryMarshal.GetArrayDataReference(_packed), _packed.Length - CpuCache.LineBytes);

    private static PackedValues? TryPack(ReadOnlySpan<double> values, Span<long> integers)
    {
        for (int decimals = 0; decimals <= MaxDecimals; decimals++)
        {
            if (DecimalScale.ToIntegers(values[..Math.Min(ProbeCount, values.Length)], decimals, integers) == 0
                && DecimalScale.ToIntegers(values, decimals, integers) == 0)
            {
                return TryPack(integers, Math.Pow(10, decimals));
            }
        }

        return null;
    }

    private static PackedValues? TryPack(ReadOnlySpan<long> integers, double divisor)
    {
        (long smallest, long largest) = MinMax(integers);

        // Unpacking through the anchor must be exact at both ends of the range.
        if (integers.IsEmpty || smallest < -Anchor || largest - smallest > uint.MaxValue)
        {
            return null;
        }

        (byte[] packed, int width) = (largest - smallest) switch
        {
            <= byte.MaxValue => (Narrow<byte>(integers, smallest), sizeof(byte)),
            <= ushort.MaxValue => (Narrow<ushort>(integers, smallest), sizeof(ushort)),
            _ => (Narrow<uint>(integers, smallest), sizeof(uint)),
        };
        return new PackedValues(packed, width, smallest, divisor)
        {
            AreSmallIntegers = divisor == 1 && Math.Max(-smallest, largest) <= ColumnRun.LargestSmallInteger,
        };
    }

    private static (long Smallest, long Largest) MinMax(ReadOnlySpan<long> integers)
    {
        ReadOnlySpan<Vector<long>> lanes = MemoryMarshal.Cast<long, Vector<long>>(integers);
        (Vector<long> lows, Vector<long> highs) = (new Vector<long>(long.MaxValue), new Vector<long>(long.MinValue));
        foreach (Vector<long> lane in lanes)
        {
            (lows, highs) = (Vector.Min(lows, lane), Vector.Max(highs, lane));
        }

        (long smallest, long largest) = (long.MaxValue, long.MinValue);
        for (int i = 0; i < Vector<long>.Count; i++)
        {
            (smallest, largest) = (Math.Min(smallest, lows[i]), Math.Max(largest, highs[i]));
        }

        foreach (long integer in integers[(lanes.Length * Vector<long>.Count)..])
        {
            (smallest, largest) = (Math.Min(smallest, integer), Math.Max(largest, integer));
        }

        return (smallest, largest);
    }

    private static byte[] Narrow<T>(ReadOnlySpan<long> integers, long smallest)
        where T : unmanaged, IBinaryInteger<T>
    {
        byte[] packed = GC.AllocateUninitializedArray<byte>(integers.Length * Unsafe.SizeOf<T>());
        Span<T> narrow = MemoryMarshal.Cast<byte, T>(packed.AsSpan());
        for (int i = 0; i < narrow.Length; i++)
        {
            narrow[i] = T.CreateTruncating(integers[i] - smallest);
        }

        return packed;
    }

    // The spans have equal length, so the loops skip bounds checks, which would double the run time.
    private void Widen<T>(ReadOnlySpan<T> packed, Span<double> values)
        where T : unmanaged, IBinaryInteger<T>
    {
        ref T source = ref MemoryMarshal.GetReference(packed[..values.Length]);
        ref double target = ref MemoryMarshal.GetReference(values);
        (Vector256<ulong> anchor, Vector256<double> shift) = (Vector256.Create(AnchorBits), Vector256.Create(_shift));
        nuint i = 0;
        for (; i + 8 <= (nuint)values.Length; i += 8)
        {
            ((LoadFour(ref Unsafe.Add(ref source, i)) | anchor).AsDouble() - shift).StoreUnsafe(ref target, i);
            ((LoadFour(ref Unsafe.Add(ref source, i + 4)) | anchor).AsDouble() - shift).StoreUnsafe(ref target, i + 4);
        }

        for (int rest = (int)i; rest < values.Length; rest++)
        {
            values[rest] = BitConverter.UInt64BitsToDouble(AnchorBits | ulong.CreateTruncating(packed[rest])) - _shift;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<ulong> LoadFour<T>(ref T first)
    {
        ref byte bytes = ref Unsafe.As<T, byte>(ref first);
        if (typeof(T) == typeof(uint))
        {
            return Wide(Vector128.LoadUnsafe(ref bytes).AsUInt32());
        }

        if (typeof(T) == typeof(ushort))
        {
            Vector128<ushort> words = Vector128.CreateScalarUnsafe(Unsafe.ReadUnaligned<ulong>(ref bytes)).AsUInt16();
            return Avx2.IsSupported ? Avx2.ConvertToVector256Int64(words).AsUInt64() : Wide(Vector128.WidenLower(words));
        }

        Vector128<byte> four = Vector128.CreateScalarUnsafe(Unsafe.ReadUnaligned<uint>(ref bytes)).AsByte();
        return Avx2.IsSupported ? Avx2.ConvertToVector256Int64(four).AsUInt64() : Wide(Vector128.WidenLower(Vector128.WidenLower(four)));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<ulong> Wide(Vector128<uint> integers) => Vector256.WidenLower(integers.ToVector256Unsafe());

    private static void Divide(Span<double> values, double divisor)
    {
        Span<Vector<double>> lanes = MemoryMarshal.Cast<double, Vector<double>>(values);
        foreach (ref Vector<double> lane in lanes)
        {
            lane /= divisor;
        }

        foreach (ref double value in values[(lanes.Length * Vector<double>.Count)..])
        {
            value /= divisor;
        }
    }
}
