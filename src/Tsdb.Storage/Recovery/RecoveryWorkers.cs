using System.Runtime.ExceptionServices;

namespace Tsdb.Storage.Recovery;

/// <summary>Runs independent steps of a recovery on all processors.</summary>
/// <remarks>
/// The caller's dedicated thread is one of the workers, so one pool thread stays free for health checks and for the work of an embedding application.
/// </remarks>
internal static class RecoveryWorkers
{
    /// <summary>Runs a step for each index below <paramref name="count"/>. Rethrows the first error unwrapped, as a sequential loop would.</summary>
    public static void ForEach(int count, Action<int> step, CancellationToken cancellationToken)
    {
        try
        {
            Parallel.For(0, count, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount, CancellationToken = cancellationToken }, step);
        }
        catch (AggregateException errors)
        {
            ExceptionDispatchInfo.Throw(errors.InnerExceptions[0]);
        }
    }
}
