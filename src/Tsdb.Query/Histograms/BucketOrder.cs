namespace Tsdb.Query.Histograms;

/// <summary>
/// Sorts the buckets of stored histograms. If overlapping spans list a bucket more than once, its counts are summed, consistent with the histogram's total.
/// Samples stored before such spans were rejected therefore do not fail queries. Not thread-safe.
/// </summary>
internal sealed class BucketOrder
{
    private int[] _indexes = []; // last seen; consecutive samples usually share it
    private bool _isAscending = true;

    /// <summary>Returns the buckets sorted and deduplicated.</summary>
    /// <param name="indexes">The bucket indexes, in span order.</param>
    /// <param name="counts">The corresponding counts.</param>
    public Buckets Of(int[] indexes, double[] counts)
    {
        if (!ReferenceEquals(indexes, _indexes))
        {
            _indexes = indexes;
            _isAscending = IsAscending(indexes);
        }

        return _isAscending ? new Buckets(indexes, counts) : Join(indexes, counts);
    }

    private static bool IsAscending(int[] indexes)
    {
        for (int i = 1; i < indexes.Length; i++)
        {
            if (indexes[i] <= indexes[i - 1])
            {
                return false;
            }
        }

        return true;
    }

    private static Buckets Join(int[] indexes, double[] counts)
    {
        var joined = new SortedDictionary<int, double>();
        for (int i = 0; i < indexes.Length; i++)
        {
            joined[indexes[i]] = joined.GetValueOrDefault(indexes[i]) + counts[i];
        }

        return new Buckets([.. joined.Keys], [.. joined.Values]);
    }
}
