using System.Collections.Concurrent;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.Otlp;

/// <summary>
/// Finds the stored series that have the label <c>otel_stream</c>. They are the only lasting record of which streams were separated, so a stream keeps its
/// series after a restart or a failover, whichever sends first. One instance for each tenant. Safe for concurrent use; reads block.
/// </summary>
/// <param name="source">The stored series.</param>
/// <param name="tenant">The tenant.</param>
/// <param name="time">The clock.</param>
internal sealed class SeparateSeries(ISeriesSource source, TenantId tenant, TimeProvider time)
{
    /// <summary>The label whose value is the <see cref="StreamId.Sender"/>, or the <see cref="NameOf"/> a machine.</summary>
    public const string Label = "otel_stream";

    private const long LookbackMs = 24 * 60 * 60 * 1000;

    private static readonly TimeSpan ListInterval = TimeSpan.FromSeconds(10); // another node may have separated a stream
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, bool> _senders = [];
    private readonly Lock _gate = new(); // a request must not pass the first listing
    private long? _listedAt;

    /// <summary>Returns the value of the label for a <see cref="ResourceLabels.MachineHash"/>.</summary>
    public static string NameOf(uint machine) => $"{machine:x8}";

    /// <summary>Notes that a sender has a separate series.</summary>
    public void Add(string sender) => _senders.TryAdd(sender, true);

    /// <summary>Returns the separate series of a sender that have samples since a day before a time. Most tenants have none, which needs no read.</summary>
    public HashSet<LabelSet> Of(string sender, long timeMs)
    {
        var range = new TimeRange(Math.Max(0, timeMs - LookbackMs) * Timestamps.NsPerMillisecond, long.MaxValue);
        var selection = new SeriesSelection(tenant, [], range) { AsWritten = true, Notes = new ReadingNotes() };
        lock (_gate)
        {
            if (_listedAt is not { } at || time.GetElapsedTime(at) >= ListInterval)
            {
                TryRead(stop => source.LabelValues(Label, selection, stop).ToList().ForEach(Add));
                _listedAt = time.GetTimestamp();
            }
        }

        HashSet<LabelSet> found = [];
        if (_senders.ContainsKey(sender))
        {
            TryRead(stop =>
            {
                using ISeriesCursor cursor = source.Select(selection with { Matchers = [LabelMatcher.OneOf(Label, [sender])], LabelsOnly = true }, stop);
                while (cursor.MoveNext())
                {
                    found.Add(LabelSet.FromTrusted(cursor.Labels));
                }
            });
        }

        return found;
    }

    private void TryRead(Action<CancellationToken> read)
    {
        using var timeout = new CancellationTokenSource(MaxWait, time);
        try
        {
            read(timeout.Token);
        }
        catch (Exception error) when (error is TsdbException or OperationCanceledException)
        {
            // A shard group that is down, or a corrupt block, must not stop the writes of all senders. Their streams are then compared anew.
        }
    }
}
