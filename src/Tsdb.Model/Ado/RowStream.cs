using System.Runtime.ExceptionServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Records;

namespace Tsdb.Model.Ado;

/// <summary>The rows of a running query, with the errors of ADO.NET. Only <see cref="Cancel"/> is thread-safe.</summary>
/// <remarks>
/// It stays one row ahead. A server sends some warnings and errors after the last row, and a caller that reads the only row of <c>SELECT count(*)</c> would
/// otherwise never see them.
/// </remarks>
internal sealed class RowStream : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new(); // has no timer, and may be canceled after disposal
    private readonly IAsyncEnumerator<RecordPart> _parts;
    private readonly RecordMessages _messages;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;
    private IEnumerator<object?[]>? _rows; // of the current part
    private object?[]? _next;
    private ExceptionDispatchInfo? _failure;

    /// <param name="parts">The result.</param>
    /// <param name="messages">Receives its warnings and hints.</param>
    /// <param name="timeout">The limit of each wait for a part. The caller's own time between rows does not count.</param>
    /// <param name="time">The clock of that limit.</param>
    public RowStream(IAsyncEnumerable<RecordPart> parts, RecordMessages messages, TimeSpan timeout, TimeProvider time)
    {
        _parts = parts.GetAsyncEnumerator(_stop.Token);
        _messages = messages;
        _timeout = timeout;
        _time = time;
    }

    public IReadOnlyList<string> Names { get; private set; } = [];

    /// <inheritdoc cref="RecordTable.Types"/>
    public IReadOnlyList<ResultColumnType> Types { get; private set; } = [];

    public bool HasRows { get; private set; }

    /// <summary>The row; null before the first and after the last.</summary>
    public object?[]? Current { get; private set; }

    public void Cancel() => _stop.Cancel();

    /// <summary>Runs the query until its columns and its first row are known.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await MoveNextAsync(cancellationToken).ConfigureAwait(false);
        HasRows = _next is not null;
    }

    /// <summary>Takes the next row. After a failure it throws again, so that the result cannot seem complete.</summary>
    public async ValueTask<bool> MoveNextAsync(CancellationToken cancellationToken)
    {
        _failure?.Throw();
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            _stop.Token.ThrowIfCancellationRequested();
            Current = _next;
            bool hasNext = _rows?.MoveNext() == true;
            while (!hasNext && await TakePartAsync(cancellationToken).ConfigureAwait(false))
            {
                hasNext = _rows?.MoveNext() == true;
            }

            _next = hasNext ? _rows!.Current : null;
        }
        catch (Exception error)
        {
            _failure = ExceptionDispatchInfo.Capture(error is TsdbException ? new TsdbDbException(error) : error);
            await DisposeAsync().ConfigureAwait(false);
            _failure.Throw();
        }

        return Current is not null;
    }

    /// <summary>Ends the query, and drops its remaining rows. The columns stay known.</summary>
    public ValueTask DisposeAsync()
    {
        (Current, _next, _rows) = (null, null, null);
        return _parts.DisposeAsync();
    }

    private async Task<bool> TakePartAsync(CancellationToken cancellationToken)
    {
        _rows = null;
        if (!await WaitForPartAsync(cancellationToken).ConfigureAwait(false))
        {
            return false;
        }

        RecordPart part = _parts.Current;
        foreach (string warning in part.Warnings)
        {
            _messages.Warn(warning, $"The result may be incomplete; pass onWarning to CreateConnection to read it anyway. Warning: {warning}");
        }

        foreach (string hint in part.Hints)
        {
            _messages.Advise(hint);
        }

        if (part.Tables.SingleOrDefault() is { } table)
        {
            (Names, Types) = (table.Columns, table.Types);
            _rows = table.Rows.GetEnumerator();
        }

        return true;
    }

    private async Task<bool> WaitForPartAsync(CancellationToken cancellationToken)
    {
        using var timer = new CancellationTokenSource(_timeout, _time);
        using CancellationTokenRegistration onTimeout = timer.Token.Register(Cancel);
        using CancellationTokenRegistration onCancellation = cancellationToken.Register(Cancel);
        try
        {
            bool hasPart = await _parts.MoveNextAsync().ConfigureAwait(false);
            _stop.Token.ThrowIfCancellationRequested(); // a timeout just before the part arrived must not count as a cancellation of the next row
            return hasPart;
        }
        catch (OperationCanceledException error) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(error.Message, error, cancellationToken);
        }
        catch (OperationCanceledException error) when (timer.IsCancellationRequested)
        {
            throw new TsdbDbException(new TimeoutException($"The query returned no rows for {_timeout.TotalSeconds} s (setting CommandTimeout).", error));
        }
    }
}
