using System.Numerics;
using System.Runtime.CompilerServices;

namespace Tsdb.Tables.Kernels;

/// <summary>An operation on the bits of two values, in several rows at once.</summary>
internal interface IKernel
{
    Vector<long> Apply(Vector<long> left, Vector<long> right);
}

/// <summary>The outcomes for which a comparison is true. With NaN, there is none.</summary>
[Flags]
internal enum Outcomes
{
    Less = 1,
    Equal = 2,
    Greater = 4,
}

internal readonly struct CompareKernel<T>(Outcomes outcomes) : IKernel
{
    private readonly Vector<long> _less = new(outcomes.HasFlag(Outcomes.Less) ? 1 : 0);
    private readonly Vector<long> _equal = new(outcomes.HasFlag(Outcomes.Equal) ? 1 : 0);
    private readonly Vector<long> _greater = new(outcomes.HasFlag(Outcomes.Greater) ? 1 : 0);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Vector<long> Apply(Vector<long> left, Vector<long> right)
    {
        (Vector<T> a, Vector<T> b) = (left.As<long, T>(), right.As<long, T>());
        return (Vector.LessThan(a, b).As<T, long>() & _less) | (Vector.Equals(a, b).As<T, long>() & _equal)
            | (Vector.GreaterThan(a, b).As<T, long>() & _greater);
    }
}

internal readonly struct AndKernel : IKernel
{
    public Vector<long> Apply(Vector<long> left, Vector<long> right) => left & right;
}

internal readonly struct OrKernel : IKernel
{
    public Vector<long> Apply(Vector<long> left, Vector<long> right) => left | right;
}

/// <summary>Integers wrap around, as in the other arithmetic kernels.</summary>
internal readonly struct AddKernel<T> : IKernel
{
    public Vector<long> Apply(Vector<long> left, Vector<long> right) => (left.As<long, T>() + right.As<long, T>()).As<T, long>();
}

internal readonly struct SubtractKernel<T> : IKernel
{
    public Vector<long> Apply(Vector<long> left, Vector<long> right) => (left.As<long, T>() - right.As<long, T>()).As<T, long>();
}

internal readonly struct MultiplyKernel<T> : IKernel
{
    public Vector<long> Apply(Vector<long> left, Vector<long> right) => (left.As<long, T>() * right.As<long, T>()).As<T, long>();
}
