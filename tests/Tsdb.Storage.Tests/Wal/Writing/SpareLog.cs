using Tsdb.Model.Files;
using Tsdb.Model.Writing;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Writing;

namespace Tsdb.Storage.Tests.Wal.Writing;

/// <summary>A WAL whose first segment has been released as a spare file, which the next segment recycles.</summary>
internal static class SpareLog
{
    /// <summary>The first segment that is needed; it is written over the file of segment 1.</summary>
    public const long FirstSegment = 2;

    /// <summary>A small preallocation step, so that small files are recycled.</summary>
    public static WalOptions Options { get; } = new() { PreallocationBytes = 512 };

    /// <summary>Opens such a WAL, with no live records.</summary>
    public static async Task<TestLog> OpenAsync(IFileSystem files, int formerRecords = 60)
    {
        var log = new TestLog(files, Options);
        for (int i = 0; i < formerRecords; i++)
        {
            await log.WriteAsync(0, Durability.Os, slot: 0);
        }

        await log.WriteAsync(0, slot: 0);
        log.Writer.Release(log.StartGeneration());
        await WaitForSpareAsync(log);
        return log;
    }

    /// <summary>Completes when the flusher has turned the released segment into a spare file.</summary>
    public static async Task WaitForSpareAsync(TestLog log)
    {
        while (WalSegmentName.ListSpares(log.Files, TestLog.Directory).Count == 0)
        {
            await Task.Yield();
        }
    }
}
