using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Embedded;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Repair;
using Tsdb.Storage.State;

namespace Tsdb.Cluster.Repair;

/// <summary>Compares the data nodes by their content digests, first by day and then by virtual shard within the days that differ. Single use.</summary>
/// <remarks>
/// The nodes do not digest at the same instant, so a write in flight can make them differ. But each pass ends only when the data it read is replicated, so such
/// a write changes some node's hash in the next pass. A difference is therefore reported only if every node returns the same hash twice.
/// </remarks>
/// <param name="nodes">All data nodes.</param>
/// <param name="connect">Returns the client for a node.</param>
/// <param name="time">The clock.</param>
internal sealed class Verification(IEnumerable<DataNode> nodes, Func<DataNode, IVerifiedNode> connect, TimeProvider time)
{
    private static readonly TimeSpan IngestWindow = TimeSpan.FromMinutes(1); // newer samples are still arriving, and would keep their day changing
    private static readonly TimeSpan PassDelay = TimeSpan.FromSeconds(1); // a replica that lags by more leaves the in-sync set

    private readonly Participant[] _all = [.. nodes.Select(node => new Participant(node, connect(node)))];
    private readonly List<ContentDifference> _differences = [];
    private readonly List<long> _changingDays = [];

    private Participant[] Compared => [.. _all.Where(participant => participant.Error is null)];

    /// <summary>Returns the root hash of all samples of a database.</summary>
    /// <exception cref="Model.Errors.CorruptionException">Some samples are corrupt.</exception>
    public static UInt128 DigestOf(TimeSeriesDatabase database) => database.Storage.Repair.Digester.Digest(TimeRange.All, CancellationToken.None).Root;

    /// <summary>Compares the nodes.</summary>
    /// <param name="repair">True to request a full resync of the node in the minority.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    public async Task<VerifyReport> RunAsync(bool repair, CancellationToken cancellationToken)
    {
        DateTimeOffset through = time.GetUtcNow() - IngestWindow;
        var range = new TimeRange(long.MinValue, Timestamps.FromDateTimeOffset(through));
        Dictionary<Participant, ContentDigest> first = await DigestAsync(range, scrub: true, cancellationToken).ConfigureAwait(false);
        TimeRange[] edges = [.. first.Values.SelectMany(digest => digest.RetentionEdges)];
        ILookup<bool, long> isCut = first.Values.SelectMany(digest => digest.Days.Keys).Distinct().Order()
            .ToLookup(day => edges.Any(ContentDigest.RangeOf(day).Overlaps));
        long[] differing = [.. isCut[false].Where(day => first.Values.Select(digest => digest.Days.GetValueOrDefault(day)).Distinct().Count() > 1)];
        if (differing.Length > 0)
        {
            await Task.Delay(PassDelay, time, cancellationToken).ConfigureAwait(false);
        }

        foreach (long day in differing)
        {
            await ConfirmAsync(day, ContentDigest.RangeOf(day).Intersect(range), first, cancellationToken).ConfigureAwait(false);
        }

        string[] stateDifferences = await CompareStateAsync(first, cancellationToken).ConfigureAwait(false);
        var report = new VerifyReport(
            through,
            [.. _all.Select(participant => participant.Describe(first.GetValueOrDefault(participant), isCut[false]))],
            [.. isCut[false].Select(DateOf)],
            [.. isCut[true].Select(DateOf)],
            [.. _changingDays.Select(DateOf)],
            _differences)
        {
            SchemaDifferences = stateDifferences,
        };
        return repair && _differences.Count + stateDifferences.Length > 0 ? await RepairAsync(report, cancellationToken).ConfigureAwait(false) : report;
    }

    private static DateOnly DateOf(long day) => DateOnly.FromDateTime(DateTime.UnixEpoch).AddDays((int)day);

    private static Participant[] MinorityOf(Dictionary<Participant, ContentDigest> digests, Func<ContentDigest, UInt128> hashOf)
    {
        Participant[] all = [.. digests.Keys];
        IGrouping<UInt128, Participant>? majority = all.GroupBy(participant => hashOf(digests[participant]))
            .FirstOrDefault(same => 2 * same.Count() > all.Length || (all.Length == 2 && same.Single().Node.IsPrimary));
        return [.. all.Except(majority ?? Enumerable.Empty<Participant>())];
    }

    private async Task ConfirmAsync(long day, TimeRange range, Dictionary<Participant, ContentDigest> first, CancellationToken cancellationToken)
    {
        Dictionary<Participant, ContentDigest> earlier = await DigestAsync(range, scrub: false, cancellationToken).ConfigureAwait(false);
        Dictionary<Participant, ContentDigest> later = earlier;
        if (earlier.Any(pair => pair.Value.Days.GetValueOrDefault(day) != first[pair.Key].Days.GetValueOrDefault(day)))
        {
            // The day is being written to; a third pass shows which of its shards are stable.
            await Task.Delay(PassDelay, time, cancellationToken).ConfigureAwait(false);
            later = await DigestAsync(range, scrub: false, cancellationToken).ConfigureAwait(false);
        }

        ILookup<bool, int> isStable = Enumerable.Range(0, VirtualShard.Count)
            .Where(shard => later.Values.Select(digest => digest.Shards[shard]).Distinct().Count() > 1)
            .ToLookup(shard => later.All(pair => pair.Value.Shards[shard] == earlier[pair.Key].Shards[shard]));
        if (isStable.Contains(false))
        {
            _changingDays.Add(day);
        }

        _differences.AddRange(
            from shard in isStable[true]
            let minority = MinorityOf(later, digest => digest.Shards[shard]).Select(participant => participant.Address).ToArray()
            group (Shard: new VirtualShard((ushort)shard), Minority: minority) by string.Join(' ', minority) into same
            select new ContentDifference(DateOf(day), ShardSet.Of(same.Select(leaf => leaf.Shard)), same.First().Minority));
    }

    // Returns the nodes in the minority for a kind of state that differs twice, while it changes on no node.
    private async Task<string[]> CompareStateAsync(Dictionary<Participant, ContentDigest> first, CancellationToken cancellationToken)
    {
        StateKind[] differing = first.Values.Any(digest => digest.State is null) ? []
            : [.. first.Values.SelectMany(digest => digest.State!.Keys).Distinct().Where(kind => MinorityIn(kind).Length > 0)];
        if (differing.Length == 0)
        {
            return [];
        }

        await Task.Delay(PassDelay, time, cancellationToken).ConfigureAwait(false);
        Dictionary<Participant, ContentDigest> second =
            await DigestAsync(new TimeRange(long.MinValue, long.MinValue), scrub: false, cancellationToken).ConfigureAwait(false);
        return [.. differing.Where(IsStable).SelectMany(MinorityIn).Select(node => node.Address).Distinct()];

        Participant[] MinorityIn(StateKind kind) => MinorityOf(first, digest => digest.State!.GetValueOrDefault(kind));

        bool IsStable(StateKind kind) =>
            first.All(node => second.GetValueOrDefault(node.Key)?.State?.GetValueOrDefault(kind) == node.Value.State!.GetValueOrDefault(kind));
    }

    private async Task<Dictionary<Participant, ContentDigest>> DigestAsync(TimeRange range, bool scrub, CancellationToken cancellationToken)
    {
        var request = new DigestRequest { MinTimeNs = range.MinTimeNs, MaxTimeNs = range.MaxTimeNs, Scrub = scrub };
        Participant[] participants = Compared;
        ContentDigest?[] digests = await Task.WhenAll(participants.Select(node => node.DigestAsync(request, cancellationToken))).ConfigureAwait(false);
        return participants.Zip(digests).Where(pair => pair.Second is not null).ToDictionary(pair => pair.First, pair => pair.Second!);
    }

    // A resync replaces the node's data with the primary's, so it is safe only if all other nodes are known to be correct.
    private async Task<VerifyReport> RepairAsync(VerifyReport report, CancellationToken cancellationToken)
    {
        if (Compared.Length < _all.Length)
        {
            return report with { RepairError = "Not every data node was compared, so the majority is unknown." };
        }

        if (_differences.SelectMany(difference => difference.Minority).Concat(report.SchemaDifferences).Distinct().ToArray() is not [string address])
        {
            return report with { RepairError = "More than one node differs from the others, so a full resync could discard the only correct data." };
        }

        Participant minority = _all.Single(participant => participant.Address == address);
        try
        {
            string reason = _differences.Count == 0 ? "tsdb cluster verify found that this node's state differs from the others'."
                : $"tsdb cluster verify found that this node's samples differ from the others', first on {_differences[0].Day:O}.";
            await minority.Connection.ResyncAsync(reason, cancellationToken).ConfigureAwait(false);
            return report with { Resyncing = address };
        }
        catch (RpcException failure) when (!cancellationToken.IsCancellationRequested)
        {
            return report with { RepairError = CallFailure.Describe(minority.Node.Address, failure) };
        }
    }

    private sealed class Participant(DataNode node, IVerifiedNode connection)
    {
        public DataNode Node => node;

        public IVerifiedNode Connection => connection;

        public string Address => node.Address.Authority;

        public string? Error { get; private set; } = node.IsInSync ? null : $"{node.Address.Authority} is not in sync.";

        public async Task<ContentDigest?> DigestAsync(DigestRequest request, CancellationToken cancellationToken)
        {
            try
            {
                return DigestMessages.ToDigest(await connection.DigestAsync(request, cancellationToken).ConfigureAwait(false));
            }
            catch (RpcException failure)
            {
                cancellationToken.ThrowIfCancellationRequested();
                Error = CallFailure.Describe(node.Address, failure)
                    + (failure.StatusCode == StatusCode.DataLoss ? " It is repaired automatically if a peer has the data; verify again afterwards." : "");
                return null;
            }
        }

        public VerifiedMember Describe(ContentDigest? digest, IEnumerable<long> days)
        {
            (UInt128 Hash, long SampleCount)[] sums = [.. days.Select(day => digest?.Days.GetValueOrDefault(day) ?? default)];
            return new VerifiedMember(
                Address, node.IsPrimary, sums.Aggregate(UInt128.Zero, (root, day) => root + day.Hash), sums.Sum(day => day.SampleCount), Error);
        }
    }
}
