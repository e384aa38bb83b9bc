using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Distributed;

/// <summary>One evaluation of a part in all shard groups. Disposing it cancels the evaluation and closes the results. Not thread-safe.</summary>
internal sealed class PartCall : IDisposable
{
    private readonly CancellationTokenSource _abandoned;
    private readonly Task<(string Group, Stream Result)[]> _results;

    /// <summary>Starts the evaluation.</summary>
    public PartCall(QueryContext context, IRemoteParts remote, PartRequest request)
    {
        _abandoned = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        _results = remote.EvaluateAsync(context.Tenant, request.ToBytes(), context.Notes, _abandoned.Token);
    }

    /// <summary>Blocks until all groups have finished, and returns the name and the result of each.</summary>
    public (string Group, Stream Result)[] Wait() => _results.GetAwaiter().GetResult();

    /// <summary>Blocks until the evaluation has ended, and returns true if it succeeded in all groups.</summary>
    public bool Succeeds()
    {
        ((Task)_results).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
        return _results.IsCompletedSuccessfully;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _abandoned.Cancel();
        if (Succeeds())
        {
            Array.ForEach(Wait(), group => group.Result.Dispose());
        }

        _abandoned.Dispose();
    }
}
