using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>Four <see cref="StdvarOverTimeKernel"/> computations in SIMD lanes, bit-identical to the scalar version.</summary>
internal struct FourVariances
{
    private FourSums _mean;
    private FourSums _squares;

    /// <summary>Adds a value to each lane.</summary>
    /// <param name="value">The values.</param>
    /// <param name="count">The count of each lane, including this value.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(Vector256<double> value, Vector256<double> count)
    {
        Vector256<double> delta = value - _mean.Total;
        _mean.Add(delta / count);
        _squares.Add(delta * (value - _mean.Total));
    }

    /// <summary>The variance of each lane.</summary>
    public readonly Vector256<double> Variance(int count) => _squares.Total / Vector256.Create((double)count);
}
