using System.Buffers;
using System.IO.Pipelines;
using Tsdb.AspNetCore.Transport;

namespace Tsdb.Server.Tests.Transport;

public sealed class PoolThreadTests
{
    [Test]
    public async Task Entered_OnOtherThread_ContinuesOnThreadPool()
    {
        var after = new TaskCompletionSource<bool>();
        RunOnDedicatedThread(async () =>
        {
            await PoolThread.Entered;
            after.SetResult(Thread.CurrentThread.IsThreadPoolThread);
        });
        Assert.That(await after.Task, Is.True);
    }

    [Test]
    public async Task Read_DataWrittenOnOtherThread_ContinuesOnThreadPool()
    {
        // As in the server's pipe, the writer runs the reader's continuation inline.
        var pipe = new Pipe(new PipeOptions(readerScheduler: PipeScheduler.Inline, useSynchronizationContext: false));
        var reader = new PoolPipeReader(pipe.Reader);
        Task<(string Text, bool IsInPool)> reading = ReadAsync(reader);
        Assert.That(reading.IsCompleted, Is.False);

        RunOnDedicatedThread(async () =>
        {
            await pipe.Writer.WriteAsync("late"u8.ToArray());
            await pipe.Writer.CompleteAsync();
        });

        Assert.That(await reading, Is.EqualTo(("late", true)));
        Assert.That((await reader.ReadAsync()).IsCompleted, Is.True);
    }

    private static async Task<(string Text, bool IsInPool)> ReadAsync(PipeReader reader)
    {
        ReadResult read = await reader.ReadAsync().ConfigureAwait(false);
        bool isInPool = Thread.CurrentThread.IsThreadPoolThread;
        string text = System.Text.Encoding.UTF8.GetString(read.Buffer.ToArray());
        reader.AdvanceTo(read.Buffer.End);
        return (text, isInPool);
    }

    private static void RunOnDedicatedThread(Func<Task> work)
    {
        var thread = new Thread(() => work());
        thread.Start();
        thread.Join();
    }
}
