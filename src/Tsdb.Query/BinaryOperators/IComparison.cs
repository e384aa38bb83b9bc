using System.Runtime.Intrinsics;

namespace Tsdb.Query.BinaryOperators;

/// <summary>A comparison between two numbers; NaN compares as unequal to everything. Implemented by empty structs, as operators are.</summary>
internal interface IComparison
{
    static abstract bool Holds(double left, double right);

    /// <summary>Compares element-wise, setting all bits of each lane for which the comparison is true.</summary>
    static abstract Vector128<double> Holds(Vector128<double> left, Vector128<double> right);
}
