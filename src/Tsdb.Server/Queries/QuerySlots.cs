namespace Tsdb.Server.Queries;

/// <summary>
/// Concurrency slots for queries. Long queries move to a second pool of equal size, so that they do not block short ones. Safe for concurrent use; dispose it
/// after the last query.
/// </summary>
/// <param name="count">The size of each pool.</param>
internal sealed class QuerySlots(int count) : IDisposable
{
    private readonly SemaphoreSlim _slots = new(count, count);
    private readonly SemaphoreSlim _longSlots = new(count, count);

    /// <summary>Waits for a slot.</summary>
    /// <param name="stop">Cancels the wait.</param>
    /// <returns>The slot; dispose it to release it.</returns>
    /// <exception cref="OperationCanceledException">The wait was canceled.</exception>
    public async Task<Slot> AcquireAsync(CancellationToken stop)
    {
        await _slots.WaitAsync(stop);
        return new Slot(_slots, _longSlots);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _slots.Dispose();
        _longSlots.Dispose();
    }

    /// <summary>The slot of one query. Safe for concurrent use.</summary>
    internal sealed class Slot(SemaphoreSlim slots, SemaphoreSlim longSlots) : IDisposable
    {
        private readonly Lock _gate = new();
        private bool _isLong;     // guarded by _gate
        private bool _isDisposed; // guarded by _gate

        /// <summary>Moves the query to the pool for long queries and frees its regular slot, unless that pool is full.</summary>
        public void MarkLong()
        {
            lock (_gate)
            {
                if (!_isLong && !_isDisposed && longSlots.Wait(0))
                {
                    _isLong = true;
                    slots.Release();
                }
            }
        }

        /// <inheritdoc/>
        public void Dispose()
        {
            lock (_gate)
            {
                if (!_isDisposed)
                {
                    _isDisposed = true;
                    (_isLong ? longSlots : slots).Release();
                }
            }
        }
    }
}
