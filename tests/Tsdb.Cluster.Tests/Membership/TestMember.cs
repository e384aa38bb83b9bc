using System.Net;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Membership;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Storage.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Cluster.Tests.Membership;

/// <summary>A cluster member without the HTTP API.</summary>
internal sealed class TestMember : IAsyncDisposable
{
    private TestMember(ClusterNode node, ClusterMember member, TimeSeriesDatabase? database)
    {
        Node = node;
        Member = member;
        Database = database;
    }

    public ClusterNode Node { get; }

    public ClusterMember Member { get; }

    public TimeSeriesDatabase? Database { get; }

    /// <summary>True if it accepts writes.</summary>
    public bool AcceptsWrites
    {
        get
        {
            try
            {
                return Member.Primary is null;
            }
            catch (Model.Errors.UnavailableException)
            {
                return false;
            }
        }
    }

    public static async Task<TestMember> StartAsync(
        string directory, int port, ILoggerFactory logging, Uri? join = null, string? token = null, bool isWitness = false, int? minCopies = null,
        string version = "1.2.3", IPAddress? listen = null, string? advertise = null, Func<MemberOptions, MemberOptions>? configure = null,
        CancellationToken cancellationToken = default)
    {
        var options = new ClusterOptions
        {
            DataDirectory = directory,
            Listen = new IPEndPoint(listen ?? IPAddress.Loopback, port),
            Advertise = advertise is null ? null : new DnsEndPoint(advertise, 0),
            Join = join,
            Token = token,
            Version = version,
        };
        ClusterNode node = await ClusterNode.OpenAsync(options, PhysicalFileSystem.Instance, TimeProvider.System, logging, cancellationToken);
        var memberOptions = new MemberOptions { DataDirectory = directory, Join = join, IsWitness = isWitness, MinCopies = minCopies, Version = version };
        var member = new ClusterMember(node, configure?.Invoke(memberOptions) ?? memberOptions, PhysicalFileSystem.Instance, TimeProvider.System, logging);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(TimeSpan.FromSeconds(30));
        var withoutData = new TestMember(node, member, null);
        try
        {
            await node.StartAsync(cancellationToken);
            if (!await member.PrepareAsync(timeout.Token))
            {
                return withoutData;
            }
        }
        catch
        {
            await withoutData.DisposeAsync();
            throw;
        }

        // As in the server, closing does no maintenance.
        TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(
            directory, new() { MaintainOnClose = false, Storage = new() { ShardCount = 2 } }, cancellationToken);
        member.Start(database);
        return new TestMember(node, member, database);
    }

    public async Task WriteAsync(string metric, int at)
    {
        var batch = new SampleBatch();
        batch.Add(LabelSet.OfMetric(metric), at * 1_000_000_000L, at);
        await Database!.WriteAsync(batch);
    }

    public async Task<double[]> ReadAsync(string metric)
    {
        var values = new List<double>();
        await foreach (Series series in Database!.SelectAsync(
            [new LabelMatcher(MatchType.Equal, "__name__", metric)], DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1)))
        {
            values.AddRange(series.Samples.Select(sample => sample.Value));
        }

        return [.. values];
    }

    public async ValueTask DisposeAsync()
    {
        await Member.DisposeAsync();
        if (Database is not null)
        {
            await Database.DisposeAsync();
        }

        await Node.DisposeAsync();
    }
}
