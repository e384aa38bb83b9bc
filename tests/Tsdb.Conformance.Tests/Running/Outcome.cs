namespace Tsdb.Conformance.Tests.Running;

/// <summary>The outcome of one case.</summary>
/// <param name="Failure">The failure message; null if the case passed.</param>
/// <param name="IsUnsupported">True if its expected result needs stored start timestamps.</param>
internal sealed record Outcome(string? Failure, bool IsUnsupported = false)
{
    /// <summary>Reports the outcome to NUnit. An unsupported case is skipped, not passed.</summary>
    public void Report()
    {
        Assert.That(Failure, Is.Null);
        if (IsUnsupported)
        {
            throw new IgnoreException("Unsupported: the storage engine does not store start timestamps (docs/using/promql.md).");
        }
    }
}
