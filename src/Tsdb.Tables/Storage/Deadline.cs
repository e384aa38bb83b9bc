using Tsdb.Model.Errors;
using Tsdb.Query.Errors;
using Tsdb.Tables.Values;

namespace Tsdb.Tables.Storage;

/// <summary>Combines the timeout with the caller's cancellation.</summary>
internal sealed class Deadline : IDisposable
{
    private readonly TimeSpan _timeout;
    private readonly CancellationToken _caller;
    private readonly CancellationTokenSource _timer;
    private readonly CancellationTokenSource _either;

    public Deadline(TimeSpan timeout, TimeProvider time, CancellationToken caller)
    {
        (_timeout, _caller) = (timeout, caller);
        _timer = new CancellationTokenSource(_timeout, time);
        _either = CancellationTokenSource.CreateLinkedTokenSource(_timer.Token, caller);
    }

    public CancellationToken Token => _either.Token;

    /// <summary>Stops the clock until <see cref="Restart"/>.</summary>
    public void Suspend() => _timer.CancelAfter(Timeout.InfiniteTimeSpan);

    /// <summary>Allows the whole timeout again, unless it has passed.</summary>
    public void Restart() => _timer.CancelAfter(_timeout);

    /// <summary>Runs a statement, and returns its error, if any.</summary>
    public TsdbException? Try(Action statement)
    {
        try
        {
            statement();
            return null;
        }
        catch (OperationCanceledException) when (_timer.IsCancellationRequested && !_caller.IsCancellationRequested)
        {
            return new QueryTimeoutException(_timeout);
        }
        catch (TsdbException error) when (error is StatementException or LimitExceededException or { ErrorCode: TsdbErrorCode.CorruptData })
        {
            return error;
        }
    }

    public void Dispose()
    {
        _either.Dispose();
        _timer.Dispose();
    }
}
