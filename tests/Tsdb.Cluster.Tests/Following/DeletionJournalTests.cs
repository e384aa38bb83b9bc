using System.Security.Cryptography;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Embedded;
using Tsdb.Storage.Wal.Format;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Following;

public sealed class DeletionJournalTests
{
    [Test]
    public async Task GoldenFile_IsReadAndExtended()
    {
        byte[] golden = await File.ReadAllBytesAsync(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Cluster.Tests", "Following", "deletions-1.bin"));
        var files = new InMemoryFileSystem();
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync("/data", new TimeSeriesDatabaseOptions { FileSystem = files });
        files.CreateDirectory("/data/cluster");
        files.WriteAllBytes("/data/cluster/deletions", golden);
        var journal = new DeletionJournal(new ClusterDirectory(files, "/data"), files, TimeProvider.System);

        journal.Open(database.Storage);
        journal.StartTerm(new NodeRole(), [new WalPosition(5, 64)], isFirst: false);

        Deletion[] deletions = [new() { Matchers = { new Matcher { Type = 2, Name = "job", Value = "n.*" } }, MinTimeNs = 10, MaxTimeNs = 20 }];
        Assert.That(journal.FindAfter("a"), Is.EqualTo((new[] { new WalPosition(3, 64) }, deletions)));
        Assert.That(journal.FindSince([new WalPosition(4, 95)]).Deletions, Is.EqualTo(deletions));
        Assert.That(journal.FindSince([new WalPosition(4, 96)]).Deletions, Is.Empty);
        byte[] extended = [.. golden.AsSpan(SHA256.HashSizeInBytes), .. Convert.FromHexString("1206120408051040")];
        Assert.That(files.ReadAllBytes("/data/cluster/deletions"), Is.EqualTo(SHA256.HashData(extended).Concat(extended)));
    }
}
