using Tsdb.Model.Errors;
using Tsdb.Query;
using Tsdb.Query.Results;
using Tsdb.Storage;

namespace Tsdb.Embedded;

/// <summary>Opens a database once and closes it once, and knows which parts of it can be used meanwhile. Safe for concurrent use.</summary>
/// <param name="options">The settings.</param>
internal sealed class DatabaseState(TimeSeriesDatabaseOptions options) : IAsyncDisposable
{
    private readonly SemaphoreSlim _transition = new(1, 1); // held while opening and while closing; never disposed, as either may come late
    private readonly CancellationTokenSource _disposing = new(); // gives up an opening; without timer or handle it needs no disposing
    private readonly OpeningDatabase _opening = new(options);
    private OpenDatabase? _closed; // set once by DisposeAsync
    private OpenDatabase? _open; // set once by StartAsync, cleared by DisposeAsync, both under _transition
    private volatile bool _isDisposed;

    /// <summary>True between opening and disposing.</summary>
    public bool IsOpen => _open is not null;

    /// <summary>How far the opening is, and the samples in blocks.</summary>
    public RecoveryView View => _opening.View;

    /// <summary>What can be used instead of <see cref="Open"/> until the database is open; null from then on.</summary>
    public OpeningDatabase? Opening => _open is null && !_isDisposed ? _opening : null;

    /// <summary>The open database.</summary>
    /// <exception cref="ObjectDisposedException">It was closed.</exception>
    /// <exception cref="InvalidOperationException">It is not open yet.</exception>
    public OpenDatabase Open
    {
        get
        {
            ObjectDisposedException.ThrowIf(_isDisposed, typeof(TimeSeriesDatabase));
            return _open ?? throw new InvalidOperationException("The database is not open yet: the host opens it when it starts.");
        }
    }

    /// <summary>Why no write is taken until somebody acts, also after closing; see <see cref="TimeSeriesDatabase.Outage"/>.</summary>
    public UnavailableException? Outage => (_open ?? _closed)?.Storage.Outage;

    /// <summary>Evaluates a query over what can be read now, and measures it once the database is open.</summary>
    public QueryResult Evaluate(string operation, string query, Func<QueryEngine, QueryResult> evaluate) =>
        Opening is { } opening ? evaluate(opening.Queries) : Open.Telemetry.Measure(operation, query, () => evaluate(Open.Queries));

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

    /// <summary>Closes the database, or gives its opening up. Does nothing the second time.</summary>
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
