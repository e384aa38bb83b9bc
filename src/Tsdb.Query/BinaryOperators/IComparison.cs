using System.Runtime.Intrinsics;

namespace Tsdb.Query.BinaryOperators;

/// <summary>A comparison between two numbers; NaN compares as unequal to everything. Implemented by empty structs, as operators are.</summary>
internal interface IComparison
{
    static abstract bool Holds(double left, double right);

    /// <summary>Compares two pairs; all bits are set where it holds.</summary>
    static abstract Vector128<double> Holds(Vector128<double> left, Vector128<double> right);
}
