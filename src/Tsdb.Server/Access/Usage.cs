namespace Tsdb.Server.Access;

/// <summary>What a tenant has used since it was made.</summary>
/// <param name="Samples">Samples that it wrote; one that it wrote twice counts twice.</param>
/// <param name="Queries">Queries, lists of series or labels, and exports.</param>
/// <param name="QueryTime">How long these were worked on, without the time that they waited for their turn.</param>
internal readonly record struct Usage(long Samples, long Queries, TimeSpan QueryTime)
{
    /// <summary>Both together.</summary>
    public static Usage operator +(Usage left, Usage right) =>
        new(left.Samples + right.Samples, left.Queries + right.Queries, left.QueryTime + right.QueryTime);
}
