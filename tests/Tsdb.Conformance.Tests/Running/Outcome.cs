namespace Tsdb.Conformance.Tests.Running;

/// <summary>How a case went.</summary>
/// <param name="Failure">What is wrong; null when nothing is.</param>
/// <param name="IsUnsupported">True if its expected result needs stored start timestamps.</param>
internal sealed record Outcome(string? Failure, bool IsUnsupported = false)
{
    /// <summary>Makes it the result of the current test. An unsupported case is skipped, not passed.</summary>
    public void Report()
    {
        Assert.That(Failure, Is.Null);
        if (IsUnsupported)
        {
            throw new IgnoreException("Unsupported: the storage engine does not store start timestamps (docs/promql.md).");
        }
    }
}
