namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>A tenant's cumulative usage since its creation.</summary>
/// <param name="Samples">Samples written, including duplicates.</param>
/// <param name="Queries">Queries, series and label lookups, and exports.</param>
/// <param name="QueryTime">Their execution time, excluding time spent queued.</param>
internal readonly record struct Usage(long Samples, long Queries, TimeSpan QueryTime)
{
    public static Usage operator +(Usage left, Usage right) =>
        new(left.Samples + right.Samples, left.Queries + right.Queries, left.QueryTime + right.QueryTime);
}
