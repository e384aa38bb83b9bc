using Tsdb.Model.Labels;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Threads;

/// <summary>Long-running engine work must not block requests, because the thread pool has only one worker per CPU.</summary>
public sealed class DedicatedThreadTests
{
    [Test]
    public async Task FlushCompactionAndCheckpoint_WriteFilesOnDedicatedThreads()
    {
        var onPool = new Dictionary<string, bool>();
        var files = new FaultyFileSystem(new InMemoryFileSystem())
        {
            BeforeCall = (call, path) =>
            {
                if (call == FileCall.CreateFile)
                {
                    lock (onPool)
                    {
                        onPool[path] = Thread.CurrentThread.IsThreadPoolThread;
                    }
                }
            },
        };
        await using (EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1))
        {
            lock (onPool)
            {
                onPool.Clear();
            }

            for (int round = 0; round < 2; round++)
            {
                await harness.WriteAsync((LabelSet.OfMetric("cpu"), round, round));
                await harness.Engine.CompactAsync(CancellationToken.None); // the second round has two blocks to compact
            }

            await harness.WriteAsync((LabelSet.OfMetric("cpu"), 2, 2)); // forces a checkpoint at shutdown
        }

        Assert.That(onPool.Keys, Has.Some.Contains("/blocks/").And.Some.Contains("checkpoint"));
        Assert.That(onPool.Where(file => file.Value).Select(file => file.Key), Is.Empty);
    }
}
