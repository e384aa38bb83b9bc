using Tsdb.Cluster.Tests.Following;
using Tsdb.Cluster.Tests.Placement;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Storage;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Two shard groups. Every member of the second has the same chunks corrupt, so none can repair it.</summary>
[NonParallelizable]
public sealed class CorruptGroupTests
{
    private const int Rows = 2400;

    [Test]
    public void Query_OfTheLostTime_FailsOnAnotherGroupsNode_AndOtherTimesDoNot()
    {
        using var cluster = new SimulatedCluster(5, seed: 1, isSharded: true, new StorageOptions { LabelsDatabasesWhenNew = true });
        cluster.RunUntil(cluster.Servers[0].Running!.Member.Commands.MoveAsync(A.Shards("512-1023"), "2", CancellationToken.None), "there is no quorum");
        cluster.RunUntil(() => cluster.Map.IsSettled, "the move does not end");
        Write(timeNs: 1_000_000_000);
        foreach (SimulatedServer server in cluster.Servers.Skip(3))
        {
            cluster.RunUntil(server.Running!.Database!.CompactAsync().ContinueWith(_ => true, TaskScheduler.Default), "a compaction hangs");
        }

        Write(timeNs: 1_000_000_000_000);
        foreach (SimulatedServer server in cluster.Servers.Skip(3))
        {
            server.Crash(CrashSurvivors.Everything, seed: 1);
            CorruptChunks(server.Disk);
            server.Start();
        }

        cluster.RunUntil(
            () => cluster.Servers.All(server => server.Running?.Member is { NotReadyReason: null, StaleReason: null })
                && cluster.Servers[0].Running!.Member.Router.Health.ListOutages() is [],
            "the group does not return");

        Func<TimeSeriesDatabase, Task>[] reads =
        [
            database => database.QuerySqlAsync("SELECT stddev(v) FROM m", database: "db"),
            database => ((ITsdb)database).QueryInfluxQLAsync("SELECT stddev(v) FROM m", database: "db"),
            database => database.QueryAsync("count(m_v)", DateTimeOffset.UnixEpoch.AddSeconds(2)),
            database => database.QueryAsync("m_v", DateTimeOffset.UnixEpoch.AddSeconds(2)),
        ];
        Assert.That(reads.Select(read => Route(database => CodeOfAsync(read(database)))), Is.All.EqualTo($"{TsdbErrorCode.CorruptData}"));
        TsdbTableResult later = Route(database => database.QuerySqlAsync("SELECT count(v) FROM m WHERE time > '1970-01-01T00:10:00Z'", database: "db"));
        Assert.That((later.Tables[0].Rows[0][0], later.Warnings.Count), Is.EqualTo(((object)(long)Rows, 0)));

        void Write(long timeNs) => Route(async database =>
        {
            var random = new Random(1);
            await database.WriteLinesAsync(string.Join('\n', Enumerable.Range(0, Rows).Select(row => $"m,host=h{row % 24} v={random.Next()} {timeNs + row}")));
            return "written";
        });

        T Route<T>(Func<TimeSeriesDatabase, Task<T>> request)
            where T : class =>
            cluster.RunUntil(cluster.Servers[0].Running!.TryRouteAsync<T>(async database => await request(database)), "a request hangs")!;
    }

    private static void CorruptChunks(InMemoryFileSystem disk)
    {
        const string Blocks = $"{SimulatedServer.DataPath}/blocks";
        string block = disk.List(Blocks).Select(name => $"{Blocks}/{name}").Single(disk.DirectoryExists);
        byte[] bytes = disk.ReadAllBytes($"{block}/chunks.dat");
        bytes.AsSpan(bytes.Length / 4, bytes.Length / 2).Fill(0x55);
        disk.WriteAllBytes($"{block}/chunks.dat", bytes);
        disk.DeleteFile($"{block}/parity.dat");
    }

    private static async Task<string> CodeOfAsync(Task read)
    {
        try
        {
            await read;
            return "a result";
        }
        catch (TsdbException error)
        {
            return $"{error.ErrorCode}";
        }
    }
}
