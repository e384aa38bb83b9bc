namespace Tsdb.Comparison.Tests;

/// <summary>A query that is compared both as an instant query and as a range query.</summary>
/// <param name="DataSet">The data set to query.</param>
/// <param name="Text">The PromQL expression.</param>
public sealed record ComparedQuery(DataSet DataSet, string Text)
{
    public override string ToString() => $"{DataSet.Name}: {Text}";
}
