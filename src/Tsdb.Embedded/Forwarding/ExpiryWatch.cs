using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Sending;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Embedded.Forwarding;

/// <summary>Warns before owed samples expire, and reports the ranges in which some are gone. Not thread-safe.</summary>
/// <remarks>What has expired cannot be counted. So it remembers the owed samples that would go first, and checks that they still exist.</remarks>
internal sealed class ExpiryWatch(ForwardedData data, ForwardReport report, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxWarning = TimeSpan.FromDays(1);

    private long? _searchedAt;
    private OwedRanges _searched = OwedRanges.None;

    /// <summary>The oldest owed sample, which a size limit deletes first, and the one that expires first.</summary>
    public IReadOnlyList<FirstSample> Watched { get; set; } = [];

    /// <summary>Call regularly.</summary>
    /// <param name="owed">The owed ranges.</param>
    /// <param name="isReading">True before a slice is read, which would pass over what has just expired.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    public void Check(OwedRanges owed, bool isReading, CancellationToken cancellationToken)
    {
        bool isUrgent = isReading && report.Status.ExpiresAt - time.GetUtcNow() < 2 * Interval;
        if (owed.IsEmpty == _searched.IsEmpty && (owed.IsEmpty || (!isUrgent && _searchedAt is { } at && time.GetElapsedTime(at) < Interval)))
        {
            return;
        }

        TimeRange[] lost = [.. Watched.Select(sample => LostFrom(sample, owed, cancellationToken)).Where(range => !range.IsEmpty)];
        if (lost.Length > 0)
        {
            report.LoseRange(lost.Aggregate((a, b) => a.Hull(b)), "they expired or were deleted, as by a size limit");
        }

        _searchedAt = time.GetTimestamp();
        if (owed != _searched || lost.Length > 0)
        {
            (_searched, Watched) = (owed, Search(owed, cancellationToken));
        }

        Warn();
    }

    /// <summary>Reports the deletions that may have removed owed samples.</summary>
    public void CheckDeletions(IEnumerable<Tombstone> deletions, OwedRanges owed)
    {
        SeriesNamespace space = data.Tenant.Labels;
        foreach (Tombstone deletion in deletions)
        {
            LabelMatcher[] matchers = [.. deletion.Matchers.Select(SeriesNamespace.InMain)];
            TimeRange lost = owed.Within(deletion.Range).Where(part => matchers.All(part.Series.MayMatch))
                .Aggregate(TimeRange.None, (hull, part) => hull.Hull(part.Range));
            if (!lost.IsEmpty
                && matchers.All(matcher => matcher.Name == space.Owner.Name ? matcher.Value == space.Owner.Value : space.Owns(matcher.NameUtf8.Span)))
            {
                report.LoseRange(lost, "a deletion covered that range");
            }
        }
    }

    private TimeRange LostFrom(FirstSample watched, OwedRanges owed, CancellationToken cancellationToken)
    {
        var rest = new TimeRange(watched.TimeNs, owed.Hull.MaxTimeNs);
        if (!owed.Within(rest with { MaxTimeNs = watched.TimeNs }).Any())
        {
            return TimeRange.None; // it has been sent
        }

        long keptNs = data.OldestKeptNs(watched.Series);
        return keptNs > watched.TimeNs ? rest with { MaxTimeNs = Math.Min(rest.MaxTimeNs, keptNs - 1) } : FirstSample.GapBefore(
            data.FirstSamples(new CoveredRange(SeriesCover.Of(watched.Series), rest), cancellationToken).Where(first => first.Series == watched.Series), rest);
    }

    private FirstSample[] Search(OwedRanges owed, CancellationToken cancellationToken)
    {
        FirstSample? oldest = null;
        (FirstSample? Sample, Int128 LeftNs) next = (null, long.MaxValue);
        foreach (FirstSample first in owed.Items.SelectMany(item => data.FirstSamples(item, cancellationToken)))
        {
            oldest = oldest?.TimeNs <= first.TimeNs ? oldest : first;
            next = LeftNs(first) is { } leftNs && leftNs < next.LeftNs ? (first, leftNs) : next;
        }

        return [.. new[] { oldest, next.Sample }.OfType<FirstSample>().Distinct()];
    }

    // The time until a sample expires; null if it never does.
    private Int128? LeftNs(FirstSample sample) => data.OldestKeptNs(sample.Series) is > long.MinValue and var keptNs ? (Int128)sample.TimeNs - keptNs : null;

    private void Warn()
    {
        if (Watched is not [.., var next] || LeftNs(next) is not { } leftNs)
        {
            report.ExpectExpiry(null, isNear: false);
            return;
        }

        DateTimeOffset now = time.GetUtcNow();
        var left = new TimeSpan((long)(leftNs / 100));
        TimeSpan age = now - Timestamps.ToDateTimeOffset(next.TimeNs);
        report.ExpectExpiry(now + left, isNear: left < MaxWarning && left < age && !report.Status.IsHealthy);
    }
}
