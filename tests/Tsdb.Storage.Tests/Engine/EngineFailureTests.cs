using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Engine;

/// <summary>Failures are reported and lose no acknowledged data.</summary>
public sealed class EngineFailureTests
{
    private static readonly LabelSet CpuA = LabelSet.OfMetric("cpu", ("host", "a"));
    private static readonly LabelSet CpuB = LabelSet.OfMetric("cpu", ("host", "b"));

    [TestCase("a\xFF\xE4\xFF", TestName = "Resolve_InvalidUtf8_IsRefused")]
    [TestCase("b\xFF1\xFFa\xFF1\xFF", TestName = "Resolve_UnsortedNames_IsRefused")]
    [TestCase("a\xFF1", TestName = "Resolve_UnfinishedLabel_IsRefused")]
    public async Task Resolve_NotCanonical_IsRejected(string latin1)
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());

        Assert.That(() => harness.Engine.Appender.Resolve(System.Text.Encoding.Latin1.GetBytes(latin1)), Throws.InstanceOf<ArgumentException>());
    }

    [Test]
    public async Task Append_BatchWithAForeignHandle_IsRejectedAndItsSeriesAreLoggedByTheNext()
    {
        var files = new InMemoryFileSystem();
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1))
        {
            var batch = new WriteBatch(1);
            batch.Add(harness.Engine.Appender.Resolve(CpuA.Canonical), 1, 1);
            batch.Add(new SeriesHandle(0, new SeriesRef(12345)), 1, 1);
            Assert.That(() => harness.Engine.Appender.Append(batch), Throws.ArgumentException);
            await harness.WriteAsync((CpuA, 1, 1));
        }

        await using EngineHarness reopened = await EngineHarness.OpenAsync(files, shards: 1);
        Assert.That(reopened.ReadAll()[CpuA], Is.EqualTo(new Sample[] { new(1, 1) }));
    }

    [TestCase(FileCall.Rename)]
    [TestCase(FileCall.Write)]
    [TestCase(FileCall.SyncDirectory)]
    public async Task Compact_DiskFails_ThrowsAndSucceedsNextTime(FileCall call)
    {
        var memory = new InMemoryFileSystem();
        var files = new FaultyFileSystem(memory);
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files))
        {
            await harness.WriteAsync((CpuA, 1, 1), (CpuB, 1, 1));
            bool fails = true; // keep failing: a background round may consume the first failure
            files.BeforeCall = (made, path) => // blocks only: the WAL makes the same calls concurrently and retries them itself
            {
                if (made == call && path.Contains("/blocks", StringComparison.Ordinal) && Volatile.Read(ref fails))
                {
                    throw new IOException($"{call} of {path} fails.");
                }
            };
            Assert.That(async () => await harness.Engine.CompactAsync(CancellationToken.None), Throws.InstanceOf<UnavailableException>());
            Assert.That(harness.ReadAll(), Has.Count.EqualTo(2));

            Volatile.Write(ref fails, false);
            await harness.Engine.CompactAsync(CancellationToken.None);
            Assert.That(harness.Engine.Statistics.BlockSamples, Is.EqualTo(2));
        }

        await using EngineHarness reopened = await EngineHarness.OpenAsync(memory);
        Assert.That(reopened.ReadAll(), Has.Count.EqualTo(2));
        Assert.That(memory.DirectoryExists("/data/quarantine"), Is.False, "a failed flush leaves no blocks behind");
    }

    [Test]
    public async Task Select_AfterDispose_IsRejected()
    {
        EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        ISeriesSource series = harness.Engine.Series;
        await harness.DisposeAsync();

        Assert.That(
            () => series.Select(new SeriesSelection([], TimeRange.All), CancellationToken.None), Throws.InstanceOf<ObjectDisposedException>());
    }

    [Test]
    public async Task Append_AfterDispose_IsRejected()
    {
        EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        await harness.DisposeAsync();

        Assert.That(async () => await harness.WriteAsync((CpuA, 1, 1)), Throws.InstanceOf<UnavailableException>());
    }

    [Test]
    public async Task Open_WalOfANewerVersion_ReportsTheVersion()
    {
        var files = new InMemoryFileSystem();
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1))
        {
            await harness.WriteAsync((CpuA, 1, 1));
            files = files.Crash(); // without a checkpoint
        }

        string segment = "/data/wal/0000/" + files.List("/data/wal/0000")[0];
        byte[] bytes = files.ReadAllBytes(segment);
        bytes[8] = 99; // the version; the header checksum is recomputed next
        BitConverter.TryWriteBytes(bytes.AsSpan(60), Castagnoli.Compute(bytes.AsSpan(0, 60)));
        files.WriteAllBytes(segment, bytes);

        Assert.That(async () => await EngineHarness.OpenAsync(files, shards: 1), Throws.InstanceOf<DataFolderException>().With.Message.Contains("99"));
    }

    [Test]
    public void Validate_RetentionBeyondTheTimestampRange_IsRejected() => Assert.That(
        () => new StorageOptions { Retention = TimeSpan.MaxValue }.Validate(),
        Throws.InstanceOf<ArgumentOutOfRangeException>().With.Message.Contains("Retention"));

    [Test]
    public async Task Compact_DuringWrites_Completes()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        await harness.WriteAsync((CpuA, 0, 0));
        using var stop = new CancellationTokenSource();
        Task writer = Task.Run(async () =>
        {
            for (long i = 1; !stop.IsCancellationRequested; i++)
            {
                await harness.WriteAsync((CpuA, i, i), (CpuB, i, i));
            }
        });

        for (int i = 0; i < 5; i++)
        {
            await harness.Engine.CompactAsync(CancellationToken.None);
        }

        await stop.CancelAsync();
        await writer;
        Sample[] samples = harness.ReadAll()[CpuA];
        Assert.That(samples.Select(sample => sample.TimestampNs), Is.EqualTo(Enumerable.Range(0, samples.Length).Select(i => (long)i)));
    }
}
