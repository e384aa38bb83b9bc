using System.Numerics;

namespace Tsdb.Query.BinaryOperators;

/// <summary>A binary operator between two numbers. Implemented by empty structs, so that the loop over steps inlines it.</summary>
internal interface IBinaryArithmetic
{
    /// <summary>Computes the operator.</summary>
    static abstract double Apply(double left, double right);
}

/// <summary>A binary operator with a SIMD implementation.</summary>
internal interface IVectorArithmetic : IBinaryArithmetic
{
    /// <summary>Computes the operator for each pair.</summary>
    static abstract Vector<double> Apply(Vector<double> left, Vector<double> right);
}
