using System.Runtime.CompilerServices;

namespace Tsdb.AspNetCore.Transport;

/// <summary>Switches to the thread pool: <c>await PoolThread.Entered;</c>. Free if already on a pool thread.</summary>
/// <remarks>
/// Socket continuations run on the socket event thread (<see cref="InlineRequests"/>) and block its other connections. Work that may take longer than the
/// switch, about 50 us, must move to the pool first.
/// </remarks>
internal readonly struct PoolThread : ICriticalNotifyCompletion
{
    public static PoolThread Entered => default;

    /// <summary>True if already on a pool thread.</summary>
    public bool IsCompleted => Thread.CurrentThread.IsThreadPoolThread;

    public PoolThread GetAwaiter() => this;

    public void GetResult()
    {
    }

    /// <inheritdoc/>
    public void OnCompleted(Action continuation) => ThreadPool.QueueUserWorkItem(static action => action(), continuation, preferLocal: false);

    /// <inheritdoc/>
    public void UnsafeOnCompleted(Action continuation) => ThreadPool.UnsafeQueueUserWorkItem(static action => action(), continuation, preferLocal: false);
}
