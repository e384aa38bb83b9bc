using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using Tsdb.Query.Numerics;

namespace Tsdb.Query.Functions.OverTime;

/// <summary>Four <see cref="CompensatedSum"/>s in SIMD lanes, bit-identical to the scalar version.</summary>
internal struct FourSums
{
    private Vector256<double> _sum;
    private Vector256<double> _compensation;

    /// <summary>The compensated sums. Invalid once a sum is infinite.</summary>
    public readonly Vector256<double> Total => _sum + _compensation;

    /// <summary>Adds a number to each sum.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(Vector256<double> increment)
    {
        Vector256<double> total = _sum + increment;
        Vector256<double> lost = Vector256.ConditionalSelect(
            Vector256.GreaterThanOrEqual(Vector256.Abs(_sum), Vector256.Abs(increment)), _sum - total + increment, increment - total + _sum);
        Vector256<double> isInfinite = Vector256.Equals(Vector256.Abs(total), Vector256.Create(double.PositiveInfinity));
        _compensation = Vector256.ConditionalSelect(isInfinite, Vector256<double>.Zero, _compensation + lost);
        _sum = total;
    }
}
