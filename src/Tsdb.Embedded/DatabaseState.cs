using Tsdb.Model.Errors;
using Tsdb.Query;
using Tsdb.Query.Results;
using Tsdb.Storage;

namespace Tsdb.Embedded;

/// <summary>Opens and closes a database, once each, and tracks which of its components are usable. Thread-safe.</summary>
/// <param name="options">The settings.</param>
internal sealed class DatabaseState(TimeSeriesDatabaseOptions options) : IAsyncDisposable
{
    private readonly SemaphoreSlim _transition = new(1, 1); // held while opening or closing; never disposed, as either call may arrive late
    private readonly CancellationTokenSource _disposing = new(); // cancels opening; has no timer or handle, so needs no disposal
    private readonly OpeningDatabase _opening = new(options);
    private OpenDatabase? _closed; // set once by DisposeAsync
    private OpenDatabase? _open; // set once by StartAsync, cleared by DisposeAsync, both under _transition
    private volatile bool _isDisposed;

    /// <summary>The current time of writes and queries that specify none.</summary>
    public WriteClock Clock { get; } = new(options.TimeProvider);

    /// <summary>True between opening and disposing.</summary>
    public bool IsOpen => _open is not null;

    /// <summary>Recovery progress, and read access to the samples in blocks.</summary>
    public RecoveryView View => _opening.View;

    /// <summary>The components to use instead of <see cref="Open"/> until the database is open; null afterwards.</summary>
    public OpeningDatabase? Opening => _open is null && !_isDisposed ? _opening : null;

    /// <summary>The open database.</summary>
    /// <exception cref="ObjectDisposedException">The database is closed.</exception>
    /// <exception cref="InvalidOperationException">The database is not open yet.</exception>
    public OpenDatabase Open
    {
        get
        {
            ObjectDisposedException.ThrowIf(_isDisposed, typeof(TimeSeriesDatabase));
            return _open ?? throw new InvalidOperationException("The database is not open yet: the host opens it when it starts.");
        }
    }

    /// <summary>The failure that blocks writes until an operator intervenes; still set after closing. See <see cref="TimeSeriesDatabase.Outage"/>.</summary>
    public UnavailableException? Outage => (_open ?? _closed)?.Storage.Outage;

    /// <summary>Evaluates a query over a view, or over the currently readable data. Records telemetry only once the database is open.</summary>
    public QueryResult Evaluate(
        OpenDatabase? view, string operation, string query, QueryParameters? parameters, Func<QueryEngine, QueryParameters?, QueryResult> evaluate)
    {
        QueryParameters? inTenant = view is null ? parameters : (parameters ?? QueryParameters.Default) with { Tenant = view.Tenant.Id };
        return Opening is { } opening
            ? evaluate(opening.Queries, inTenant)
            : Open.Telemetry.Measure(operation, query, () => evaluate((view ?? Open).Queries, inTenant));
    }

    /// <summary>Opens the database; see <see cref="TimeSeriesDatabase.StartAsync"/>.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await _transition.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            ObjectDisposedException.ThrowIf(_isDisposed, typeof(TimeSeriesDatabase));
            using var opening = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _disposing.Token);
            _open = await OpenDatabase.OpenAsync(options, _opening.View, opening.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_isDisposed && !cancellationToken.IsCancellationRequested)
        {
            throw new ObjectDisposedException(typeof(TimeSeriesDatabase).FullName);
        }
        finally
        {
            _transition.Release();
        }
    }

    /// <summary>Closes the database, or cancels opening it. Idempotent.</summary>
    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await _disposing.CancelAsync().ConfigureAwait(false);
        await _transition.WaitAsync().ConfigureAwait(false);
        try
        {
            if (Interlocked.Exchange(ref _open, null) is { } open)
            {
                _closed = open;
                await open.DisposeAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            _transition.Release();
        }
    }
}
